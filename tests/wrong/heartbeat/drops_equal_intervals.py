# test: adaptive-window  an interval is left out if the window has an equal one
# next: should hold 20 intervals
# rule: 10 then 9
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/heartbeat/python"))
import heartbeat


class Wrong(heartbeat.Peer):
    def add_interval(self, interval):
        if interval not in self.intervals:
            super().add_interval(interval)


heartbeat.Detector(Wrong).node.run()
