# test: storm  a replica no longer votes in the turn in which it has timed out
# next: promises nothing
# rule: 21
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/hotstuff/python"))
from hotstuff import Replica, main


class Wrong(Replica):
    def on_timeout(self):
        super().on_timeout()
        self.voted_view = max(self.voted_view, self.view() // 10 * 10 + 9)


main(Wrong)
