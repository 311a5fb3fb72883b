# test: offset-jump  the offset is added to the wall clock, which jumps
# next: this node's wall clock
# rule: 1
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/clock-sync/python"))
from clock_sync import ClockSync


class Wrong(ClockSync):
    def add_sample(self, sample):
        self.sample = sample
        self.offsets = [end - self.node.wall() for end in super().interval_of(sample)]

    def interval_of(self, sample):
        return tuple(self.node.wall() + offset for offset in self.offsets)


Wrong().node.run()
