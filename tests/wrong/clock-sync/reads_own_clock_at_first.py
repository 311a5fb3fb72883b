# test: monotonic-resync  without a sample, read_time returns the wall clock
# next: come from this node's wall clock
# rule: 4 11
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/clock-sync/python"))
import clock_sync


class Wrong(clock_sync.ClockSync):
    def on_read_time(self, msg):
        if self.interval():
            super().on_read_time(msg)
        else:
            self.node.reply(msg, {"type": "read_time_ok", "time": self.node.wall()})


Wrong().node.run()
