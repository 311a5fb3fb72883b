# test: storm  a certificate from a later view does not replace the first one
# next: until one from a later view replaces it
# rule: 23
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/pbft/python"))
from pbft import Replica, main


class Wrong(Replica):
    def __init__(self, node):
        super().__init__(node)
        self.earliest = {}

    def claims(self):
        return [self.earliest.setdefault(claim["number"], claim) for claim in super().claims()]


main(Wrong)
