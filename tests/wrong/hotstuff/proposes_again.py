# test: chain-cost  a leader proposes again in the same view with an empty block
# next: remember the last view
# rule: 13
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/hotstuff/python"))
from hotstuff import NIL, Replica, decode_block, main


class Wrong(Replica):
    def send_to_others(self, body):
        super().send_to_others(body)
        if body["type"] == "proposal" and body["value"] != NIL:
            block = decode_block(body)._replace(value=NIL)
            super().send_to_others(self.signed("proposal", block, qc=body["qc"]))


main(Wrong)
