# test: pacemaker-cost  its leader change is quadratic
# next: go to one leader only
# rule: 21, 23
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/hotstuff/python"))
from hotstuff import Replica, main


class Wrong(Replica):
    def on_timeout(self):
        self.timeouts += 1
        super().on_timeout()


main(Wrong)
