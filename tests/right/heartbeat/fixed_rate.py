"""Sends heartbeats at a fixed rate, so those that a pause has missed follow in a burst."""
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/heartbeat/python"))
import heartbeat


class FixedRate(heartbeat.Detector):
    due = None

    def tick(self):
        super().tick()
        self.due = (self.now() if self.due is None else self.due) + 100
        self.node.timer("heartbeat", max(self.due - self.now(), 0), self.tick)


FixedRate().node.run()
