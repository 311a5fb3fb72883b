# test: deps-independent  after a restart, the clock goes on from the number of own writes
# next: did arrive
# rule: 5
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/causal/python"))
from causal import NODE_SLOTS, Replica, main


class Wrong(Replica):
    def on_init(self, msg):
        super().on_init(msg)
        self.time = sum(version % NODE_SLOTS == self.number for version in self.writes)
        self.known = set(self.writes)

    def next_version(self):
        received = [version // NODE_SLOTS for version in self.writes if version not in self.known]
        self.time = max([self.time, *received]) + 1
        version = self.time * NODE_SLOTS + self.number
        self.writes.pop(version, None)
        return version


main(Wrong)
