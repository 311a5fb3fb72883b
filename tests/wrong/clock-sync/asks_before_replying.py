# test: offset-skew  bounds waits up to 300 ms for a message from the server
# next: wait for a new sample
# rule: 5
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/clock-sync/python"))
from clock_sync import ClockSync


class Wrong(ClockSync):
    def on_bounds(self, msg):
        if self.is_server():
            return super().on_bounds(msg)
        self.node.rpc(self.node.node_ids[0], {"type": "get_time"}, lambda reply: ClockSync.on_bounds(self, msg), 300)


Wrong().node.run()
