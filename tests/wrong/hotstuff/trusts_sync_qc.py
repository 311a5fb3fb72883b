# test: recover-excluded  the QC in a sync is not verified
# next: verify the QC inside a sync
# rule: 25
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/hotstuff/python"))
import hotstuff


class Wrong(hotstuff.Replica):
    def on_sync(self, msg):
        block = hotstuff.decode_block(msg["body"].get("qc"))
        if block:
            self.observe_qc(hotstuff.Certificate(block, msg["body"]["qc"].get("sigs")))
            self.advance()


hotstuff.main(Wrong)
