# test: marker-order  markers are sent 10 ms after recording
# next: same handler
# rule: 7, 8
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/snapshot/python"))
import snapshot


class Wrong(snapshot.Branch):
    def send_markers(self, id):
        self.node.timer(f"markers {id}", 10, lambda: snapshot.Branch.send_markers(self, id))


Wrong().node.run()
