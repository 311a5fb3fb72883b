# test: view-forged  it verifies the certificates in a view_change, but not those inside a new_view
# next: every certificate has valid signatures
# rule: 25
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/pbft/python"))
from pbft import Replica, main


class Wrong(Replica):
    forwarded = False

    def is_justified(self, body):
        self.forwarded = True
        justified = super().is_justified(body)
        self.forwarded = False
        return justified

    def is_proven(self, type, proof):
        return self.forwarded or super().is_proven(type, proof)


main(Wrong)
