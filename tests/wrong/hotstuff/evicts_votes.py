# test: chain-lead  votes are kept for only 256 blocks
# next: many votes for other blocks
# rule: 12
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/hotstuff/python"))
from hotstuff import Replica, main


class Wrong(Replica):
    def collect(self, block, body):
        super().collect(block, body)
        for key in list(self.signatures)[:-256]:
            del self.signatures[key]


main(Wrong)
