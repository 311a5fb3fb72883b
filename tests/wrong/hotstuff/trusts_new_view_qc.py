# test: storm  it adopts the QC inside a correctly signed new_view without checking its signatures
# next: verify the QC inside a new_view
# rule: 22 then 27
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/hotstuff/python"))
from hotstuff import Certificate, Replica, decode_block, main


class Wrong(Replica):
    def on_new_view(self, msg):
        qc = msg["body"].get("qc")
        if self.verify_message(msg["body"]) and decode_block(qc):
            self.observe_qc(Certificate(decode_block(qc), qc.get("sigs")))
        super().on_new_view(msg)


main(Wrong)
