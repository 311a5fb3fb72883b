# test: offset-one-way  the reply is assumed to take about half of the round trip
# next: whole round trip
# rule: 1
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/clock-sync/python"))
from clock_sync import ClockSync


class Wrong(ClockSync):
    def add_sample(self, sample):
        quarter = (sample.received - sample.sent) // 4
        self.sample = sample._replace(sent=sample.sent + quarter, received=sample.received - quarter)


Wrong().node.run()
