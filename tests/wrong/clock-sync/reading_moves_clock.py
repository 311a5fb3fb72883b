# test: monotonic-resync  each reading is at least 1 ms above the last
# next: Two readings may be equal
# rule: 11
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/clock-sync/python"))
from clock_sync import ClockSync


class Wrong(ClockSync):
    def never_backwards(self, estimate):
        return super().never_backwards(max(estimate, self.highest_reading + 1))


Wrong().node.run()
