# test: storm  the timeout grows with the view, even after a QC
# next: shortens it again
# rule: 20
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/hotstuff/python"))
from hotstuff import Replica, main


class Wrong(Replica):
    def start_timer(self):
        self.node.timer("view", self.timeout_ms * (1 + self.view() // 10), self.on_timeout)


main(Wrong)
