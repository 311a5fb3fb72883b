# part: gset
"""Ignores `delta`, so it accepts an add with a malformed one. It gossips only 900 ms after an update."""
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/crdt/python"))
from crdt import Replica, main


class Slow(Replica):
    def gossip(self):
        self.gossiping = True
        self.node.timer("gossip", 900, super().gossip)


main(replica=Slow)
