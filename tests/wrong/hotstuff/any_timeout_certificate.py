# test: vote-forged  it follows a leader into any later view
# next: exactly that view
# rule: 5
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/hotstuff/python"))
from hotstuff import Replica, main


class Wrong(Replica):
    def is_justified(self, block, qc, tc):
        if tc:
            self.observe_tc(tc._replace(block=block))
        return super().is_justified(block, qc, tc and self.high_tc)


main(Wrong)
