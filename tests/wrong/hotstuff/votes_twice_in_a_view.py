# test: vote-once  it votes for each proposal of the current view
# next: the last view in which it voted
# rule: 2
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/hotstuff/python"))
from hotstuff import Replica, main


class Wrong(Replica):
    def is_safe(self, block, parent):
        return parent.view >= self.locked_view


main(Wrong)
