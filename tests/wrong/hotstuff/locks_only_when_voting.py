# test: chain-lock  a QC moves the lock only if the replica votes for its proposal
# next: also if it does not vote
# rule: 8
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/hotstuff/python"))
from hotstuff import Replica, main


class Wrong(Replica):
    def on_proposal(self, msg):
        locked, voted = self.locked_view, self.voted_view
        super().on_proposal(msg)
        if self.voted_view == voted:
            self.locked_view = locked


main(Wrong)
