# test: storm  only the last 200 blocks are kept
# next: oldest decisions
# rule: 26
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/hotstuff/python"))
from hotstuff import Replica, main


class Wrong(Replica):
    def commit(self, blocks, qc):
        super().commit(blocks, qc)
        for id in list(self.blocks)[:-200] if len(blocks) < 10 else []:
            del self.blocks[id]


main(Wrong)
