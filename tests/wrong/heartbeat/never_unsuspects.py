# test: fixed-return  a suspicion is permanent
# next: end a suspicion
# rule: 6
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/heartbeat/python"))
import heartbeat


class Wrong(heartbeat.Detector):
    dead = set()

    def is_suspected(self, name, threshold=8):
        if super().is_suspected(name, threshold):
            self.dead.add(name)
        return name in self.dead


Wrong().node.run()
