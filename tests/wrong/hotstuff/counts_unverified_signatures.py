# test: vote-forged  it counts the signatures of a QC without checking them
# next: verify every signature
# rule: 4
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/hotstuff/python"))
from hotstuff import Block, Replica, main


class Wrong(Replica):
    def verify_certificate(self, kind, body):
        if body:
            block = Block(body["view"], body["value"], body["parent"])
            body = {**body, "sigs": {name: self.signature(name, kind, block) for name in body["sigs"]}}
        return super().verify_certificate(kind, body)


main(Wrong)
