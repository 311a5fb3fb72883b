# test: adaptive-outage  an outage counts as an interval
# next: more than 1,000 ms
# rule: 14 then 9
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/heartbeat/python"))
import heartbeat


class Wrong(heartbeat.Peer):
    def add_interval(self, interval):
        self.intervals = (self.intervals + [interval])[-heartbeat.WINDOW:]


heartbeat.Detector(Wrong).node.run()
