# test: storm  after a restart, the highest reading starts at the wall clock
# next: follow the middle of the interval
# rule: 11
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/clock-sync/python"))
from clock_sync import ClockSync


class Wrong(ClockSync):
    def on_init(self, msg):
        self.highest_reading = self.node.wall()
        super().on_init(msg)


Wrong().node.run()
