# test: vote-forged  any valid QC justifies a block
# next: is the ID of the block
# rule: 4
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/hotstuff/python"))
from hotstuff import Replica, main


class Wrong(Replica):
    def is_justified(self, block, qc, tc):
        return super().is_justified(block._replace(parent=qc.block.id()), qc, tc)


main(Wrong)
