# test: hlc-local  the counter grows like a Lamport clock
# next: restart at 0
# rule: 15
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/clock-sync/python"))
from clock_sync import ClockSync


class Wrong(ClockSync):
    def next_timestamp(self, after):
        return max(self.node.wall(), after[0]), after[1] + 1


Wrong().node.run()
