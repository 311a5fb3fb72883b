# test: drift-partition  the interval does not widen with age
# next: as its sample ages
# rule: 7
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/clock-sync/python"))
from clock_sync import ClockSync


class Wrong(ClockSync):
    def interval_of(self, sample):
        return sample.time + self.node.now() - sample.received, sample.time + self.node.now() - sample.sent


Wrong().node.run()
