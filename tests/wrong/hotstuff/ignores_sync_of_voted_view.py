# test: storm  a sync counts as old if the replica has voted in the view of its QC
# next: already has its block
# rule: 25
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/hotstuff/python"))
import hotstuff


class Wrong(hotstuff.Replica):
    def on_sync(self, msg):
        block = hotstuff.decode_block(msg["body"].get("qc"))
        if block and block.view > self.voted_view:
            super().on_sync(msg)


hotstuff.main(Wrong)
