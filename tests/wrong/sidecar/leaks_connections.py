# test: storm  a failed attempt stays in the count of connections
# next: fall once when it ends
# rule: 9
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/sidecar/python"))
from sidecar import Sidecar, main


class Wrong(Sidecar):
    def on_result(self, call, host, is_retry, reply):
        host.in_flight += reply["type"] != "work_ok"
        super().on_result(call, host, is_retry, reply)


main(sidecar=Wrong)
