# test: storm  a sync is ignored if the block of its QC is already known
# next: already has its block
# rule: 25
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/hotstuff/python"))
import hotstuff


class Wrong(hotstuff.Replica):
    def on_sync(self, msg):
        block = hotstuff.decode_block(msg["body"].get("qc"))
        if block and block.id() not in self.blocks:
            super().on_sync(msg)


hotstuff.main(Wrong)
