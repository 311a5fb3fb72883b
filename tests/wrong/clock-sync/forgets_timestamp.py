# test: hlc-restart  a restarted node trusts its wall clock
# next: load it in init
# rule: 16
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/clock-sync/python"))
from clock_sync import ClockSync


class Wrong(ClockSync):
    def load_timestamp(self):
        pass


Wrong().node.run()
