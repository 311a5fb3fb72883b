# test: restore-stale  a deposit carries only the parity of its epoch
# next: every earlier epoch
# rule: 19
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/snapshot/python"))
import snapshot


class Wrong(snapshot.Branch):
    def is_current(self, msg):
        if msg["body"]["type"] == "marker":
            return super().is_current(msg)
        return (msg["body"]["epoch"] - self.epoch) % 2 == 0


Wrong().node.run()
