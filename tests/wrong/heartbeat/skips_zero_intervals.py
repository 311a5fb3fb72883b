# test: storm  intervals of 0 ms are left out
# next: add an interval of 0
# rule: 10
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/heartbeat/python"))
import heartbeat


class Wrong(heartbeat.Peer):
    def add_interval(self, interval):
        if interval:
            super().add_interval(interval)


heartbeat.Detector(Wrong).node.run()
