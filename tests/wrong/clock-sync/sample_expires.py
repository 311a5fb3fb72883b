# test: drift-filter  any sample replaces one that is 4 s old
# next: however old it is
# rule: 8
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/clock-sync/python"))
from clock_sync import ClockSync


class Wrong(ClockSync):
    def add_sample(self, sample):
        if self.sample and self.node.now() - self.sample.received > 4000:
            self.sample = None
        super().add_sample(sample)


Wrong().node.run()
