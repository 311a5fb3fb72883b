# test: fixed-clock  silence is measured on the wall clock
# next: monotonic clock
# rule: 7
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/heartbeat/python"))
import heartbeat


class Wrong(heartbeat.Detector):
    def now(self):
        return self.node.wall()


Wrong().node.run()
