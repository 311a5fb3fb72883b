# test: restore-crash  a refused restore discards the snapshots in progress
# next: error 20 change nothing
# rule: 18
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/snapshot/python"))
import snapshot


class Wrong(snapshot.Branch):
    def on_restore(self, msg):
        self.recordings.clear()
        super().on_restore(msg)


Wrong().node.run()
