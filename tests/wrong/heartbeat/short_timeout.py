# test: tradeoff-links  a fixed timeout that suits only the steady link
# next: grow with the variance
# rule: 19
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/heartbeat/python"))
import heartbeat


class Wrong(heartbeat.Detector):
    def timeout(self, peer):
        return 300


Wrong().node.run()
