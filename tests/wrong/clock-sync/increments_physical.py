# test: hlc-local  ties are broken by adding to the physical part
# next: do you add to physical
# rule: 14
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/clock-sync/python"))
from clock_sync import ClockSync


class Wrong(ClockSync):
    def next_timestamp(self, after):
        return max(self.node.wall(), after[0] + 1), 0


Wrong().node.run()
