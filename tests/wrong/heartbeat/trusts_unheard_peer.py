# test: fixed-crash  a peer that was never heard is never suspected
# next: never heard from
# rule: 5
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/heartbeat/python"))
import heartbeat


class Wrong(heartbeat.Peer):
    def silence(self, now):
        return 0 if self.last_arrival is None else super().silence(now)


heartbeat.Detector(Wrong).node.run()
