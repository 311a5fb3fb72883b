# test: fixed-return  no heartbeats go to a suspected peer
# next: peers that it suspects
# rule: 1
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/heartbeat/python"))
import heartbeat


class Wrong(heartbeat.Detector):
    def send_heartbeat(self, name):
        if not self.is_suspected(name):
            super().send_heartbeat(name)


Wrong().node.run()
