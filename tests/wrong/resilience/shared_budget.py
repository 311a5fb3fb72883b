# test: retry-budget  all backends share one retry budget
# next: its own budget
# rule: 12
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/resilience/python"))
from resilience import Gateway, main


class Wrong(Gateway):
    def __init__(self, node, breaker):
        super().__init__(node, breaker)
        for upstream in self.upstreams.values():
            upstream.budget = self.upstreams["n1"].budget


main(gateway=Wrong)
