# test: phi-level  phi assumes an exponential distribution, which has no separate variance
# next: normal distribution
# rule: 16
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/heartbeat/python"))
import heartbeat


class Wrong(heartbeat.Detector):
    def phi(self, peer):
        return 0.434 * peer.silence(self.now()) / max(peer.estimate()[0], 1)


Wrong().node.run()
