# test: storm  the time from init to the first heartbeat counts as an interval
# next: is not an interval
# rule: 10
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/heartbeat/python"))
import heartbeat


class Wrong(heartbeat.Peer):
    def arrive(self, now):
        self.add_interval(self.silence(now))
        self.last_arrival = now


heartbeat.Detector(Wrong).node.run()
