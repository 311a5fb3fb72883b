# test: vote-forged  a QC is verified only if it is higher than the highest one
# next: not higher than
# rule: 4
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/hotstuff/python"))
from hotstuff import Certificate, Replica, decode_block, main


class Wrong(Replica):
    def verify_certificate(self, kind, body):
        block = decode_block(body)
        if kind == "vote" and block and 0 < block.view <= self.high_qc.block.view:
            return Certificate(block, {})
        return super().verify_certificate(kind, body)


main(Wrong)
