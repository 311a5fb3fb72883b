# test: tradeoff-links  all peers get the longest timeout
# next: separate timeout for each peer
# rule: 19
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/heartbeat/python"))
import heartbeat


class Wrong(heartbeat.Detector):
    def timeout(self, peer):
        return max(heartbeat.Detector.timeout(self, other) for other in self.peers.values())


Wrong().node.run()
