# test: monotonic-resync  read_time steps back with each correction
# next: its highest reading
# rule: 10
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/clock-sync/python"))
from clock_sync import ClockSync


class Wrong(ClockSync):
    def never_backwards(self, estimate):
        return estimate


Wrong().node.run()
