# test: roam-partition  held requests are not checked when a write arrives
# next: What wakes it up
# rule: 17
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/causal/python"))
from causal import Replica, main


class Wrong(Replica):
    def on_replicate(self, msg):
        requests, self.requests = self.requests, []
        super().on_replicate(msg)
        self.requests = requests


main(Wrong)
