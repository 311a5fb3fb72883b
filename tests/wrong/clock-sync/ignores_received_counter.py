# test: hlc-causal  on a tie, the received counter is ignored
# next: exceed the received counter
# rule: 13
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/clock-sync/python"))
from clock_sync import ClockSync


class Wrong(ClockSync):
    def merge(self, received):
        return received if received[0] > self.last[0] else self.last


Wrong().node.run()
