# test: retry-transient  an attempt times out after 200 ms
# next: its own timer of 300 ms
# rule: 10
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/resilience/python"))
from resilience import Gateway, main


class Wrong(Gateway):
    def attempt_timeout(self, call):
        return min(200, super().attempt_timeout(call))


main(gateway=Wrong)
