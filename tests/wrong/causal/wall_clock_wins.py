# test: conflict-clocks  the last writer is chosen by the wall clock
# next: come from wall clocks
# rule: 10
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/causal/python"))
from causal import NODE_SLOTS, Replica, main


class Wrong(Replica):
    def next_version(self):
        version = self.node.wall() * NODE_SLOTS + self.number
        while version in self.writes:
            version += NODE_SLOTS
        return version


main(Wrong)
