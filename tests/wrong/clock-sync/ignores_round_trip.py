# test: offset-skew  the server's time is taken as the time of arrival
# next: whole round trip
# rule: 1
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/clock-sync/python"))
from clock_sync import ClockSync


class Wrong(ClockSync):
    def add_sample(self, sample):
        super().add_sample(sample._replace(sent=sample.received))


Wrong().node.run()
