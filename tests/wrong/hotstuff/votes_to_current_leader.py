# test: chain-garbage  a vote goes to the leader of its own view
# next: leader of view + 1
# rule: 1
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/hotstuff/python"))
from hotstuff import Replica, main


class Wrong(Replica):
    def send_to_leader(self, view, block, body):
        super().send_to_leader(block.view, block, body)


main(Wrong)
