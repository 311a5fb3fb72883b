# test: drift-filter  a slow round trip replaces a good sample
# next: narrowest interval
# rule: 8
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/clock-sync/python"))
from clock_sync import ClockSync


class Wrong(ClockSync):
    def add_sample(self, sample):
        self.sample = sample


Wrong().node.run()
