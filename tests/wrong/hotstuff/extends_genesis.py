# test: chain-cost  every proposal extends the first block, whichever block its QC certifies
# next: build on the block of its highest QC
# rule: 13
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/hotstuff/python"))
from hotstuff import GENESIS, Replica, main


class Wrong(Replica):
    def signed(self, kind, block, **more):
        return super().signed(kind, block._replace(parent=GENESIS.id()) if kind == "proposal" else block, **more)


main(Wrong)
