# test: chain-broken  three certified blocks suffice, whatever their views
# next: views are consecutive
# rule: 9
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/hotstuff/python"))
from hotstuff import Replica, main


class Wrong(Replica):
    def is_three_chain(self, chain):
        return len(chain) >= 3


main(Wrong)
