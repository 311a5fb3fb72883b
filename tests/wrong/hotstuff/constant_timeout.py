# test: storm  the timeout does not grow
# next: for every ten views
# rule: 20
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/hotstuff/python"))
from hotstuff import Replica, main


class Wrong(Replica):
    def start_timer(self):
        self.node.timer("view", self.timeout_ms, self.on_timeout)


main(Wrong)
