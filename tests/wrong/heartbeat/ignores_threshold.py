# test: phi-threshold  every request gets the threshold 8
# next: this request's threshold
# rule: 17
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/heartbeat/python"))
import heartbeat


class Wrong(heartbeat.Detector):
    def is_suspected(self, name, threshold=8):
        return super().is_suspected(name)


Wrong().node.run()
