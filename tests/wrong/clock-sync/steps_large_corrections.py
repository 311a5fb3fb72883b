# test: monotonic-resync  a correction of more than 500 ms steps the clock back
# next: however large the correction is
# rule: 10
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/clock-sync/python"))
from clock_sync import ClockSync


class Wrong(ClockSync):
    def never_backwards(self, estimate):
        if self.highest_reading - estimate > 500:
            self.highest_reading = 0
        return super().never_backwards(estimate)


Wrong().node.run()
