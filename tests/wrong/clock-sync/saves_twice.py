# test: hlc-restart  the timestamp is saved after each of its two parts changes
# next: the node restarted in between
# rule: 16
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/clock-sync/python"))
from clock_sync import ClockSync


class Wrong(ClockSync):
    def issue(self, msg, after):
        self.node.save("timestamp", (self.last[0], self.next_timestamp(after)[1]))
        super().issue(msg, after)


Wrong().node.run()
