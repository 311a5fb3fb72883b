# test: balance-least  the count of attempts in flight never falls
# next: fall again
# rule: 9
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/sidecar/python"))
from sidecar import Sidecar, main


class Wrong(Sidecar):
    def on_result(self, call, host, is_retry, reply):
        host.in_flight += 1
        super().on_result(call, host, is_retry, reply)


main(sidecar=Wrong)
