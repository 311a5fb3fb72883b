# test: adaptive-window  all intervals are kept
# next: only the last 20
# rule: 11 then 9
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/heartbeat/python"))
import heartbeat


class Wrong(heartbeat.Peer):
    def add_interval(self, interval):
        if interval <= heartbeat.OUTAGE_MS:
            self.intervals.append(interval)


heartbeat.Detector(Wrong).node.run()
