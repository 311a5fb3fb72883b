# test: storm  a primary does not order a request again in its next turn
# next: in an earlier view
# rule: 28
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/pbft/python"))
from pbft import Replica, main


class Wrong(Replica):
    def __init__(self, node):
        super().__init__(node)
        self.ever_ordered = set()

    def order(self):
        self.ordered |= self.ever_ordered
        super().order()
        self.ever_ordered |= self.ordered


main(Wrong)
