# test: hlc-causal  the counter wraps around at 256
# next: does logical exceed
# rule: 13, 12
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/clock-sync/python"))
from clock_sync import ClockSync


class Wrong(ClockSync):
    def next_timestamp(self, after):
        physical, logical = super().next_timestamp(after)
        return physical, logical % 256


Wrong().node.run()
