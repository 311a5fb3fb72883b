# test: chain-cost  it broadcasts its votes, as in PBFT
# next: go to one leader only
# rule: 1, 15
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/hotstuff/python"))
from hotstuff import Replica, main


class Wrong(Replica):
    def send_to_leader(self, view, block, body):
        self.send_to_others(body)
        self.collect(block, body)


main(Wrong)
