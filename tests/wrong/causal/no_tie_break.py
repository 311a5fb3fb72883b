# test: conflict-concurrent  of two writes with the same Lamport time, a node keeps the first to arrive
# next: break a tie
# rule: 9
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/causal/python"))
from causal import NODE_SLOTS, Replica, main


class Wrong(Replica):
    def wins(self, write, current):
        return write.version // NODE_SLOTS > current.version // NODE_SLOTS


main(Wrong)
