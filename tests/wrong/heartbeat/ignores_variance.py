# test: adaptive-jitter  the timeout is twice the mean interval
# next: allow for the variance
# rule: 9
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/heartbeat/python"))
import heartbeat


class Wrong(heartbeat.Detector):
    def timeout(self, peer):
        mean, deviation = peer.estimate()
        return 2 * mean if len(peer.intervals) >= heartbeat.MIN_SAMPLES else mean + 4 * deviation


Wrong().node.run()
