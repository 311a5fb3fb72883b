# test: restore-stale  epochs are ignored
# next: earlier epoch
# rule: 19
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/snapshot/python"))
import snapshot


class Wrong(snapshot.Branch):
    def is_current(self, msg):
        return True


Wrong().node.run()
