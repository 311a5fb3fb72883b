# test: drift-partition  a node stops polling if its first 60 requests get no reply
# next: poll n1 every 200 ms
# rule: 2
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/clock-sync/python"))
from clock_sync import ClockSync


class Wrong(ClockSync):
    polls = 0

    def poll(self):
        self.polls += 1
        if self.sample or self.polls <= 60:
            super().poll()


Wrong().node.run()
