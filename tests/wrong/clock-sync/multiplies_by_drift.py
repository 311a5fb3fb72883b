# test: drift-partition  the upper end grows by a factor of 1.05, not 1 / 0.95
# next: widen on both sides
# rule: 7
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/clock-sync/python"))
from clock_sync import ClockSync


class Wrong(ClockSync):
    def interval_of(self, sample):
        return super().interval_of(sample)[0], sample.time + int((self.node.now() - sample.sent) * 1.05) + 1


Wrong().node.run()
