# test: storm  it applies a proposal's QC without verifying its signatures
# next: inside a proposal
# rule: 4
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/hotstuff/python"))
from hotstuff import Certificate, Replica, decode_block, main


class Wrong(Replica):
    def on_proposal(self, msg):
        certified = decode_block(msg["body"].get("qc"))
        if certified:
            self.blocks[certified.id()] = certified
            self.unapplied[certified] = Certificate(certified, {})
            self.apply_qcs()
        super().on_proposal(msg)


main(Wrong)
