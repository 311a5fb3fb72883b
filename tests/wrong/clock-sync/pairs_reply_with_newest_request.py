# test: drift-filter  a late reply is paired with the newest request
# next: paired with the send time of its own request
# rule: 1
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/clock-sync/python"))
from clock_sync import ClockSync


class Wrong(ClockSync):
    def poll(self):
        self.sent = self.node.now()
        super().poll()

    def add_sample(self, sample):
        super().add_sample(sample._replace(sent=self.sent))


Wrong().node.run()
