# test: concurrent-initiators  a late initiator records again
# next: after this one is complete
# rule: 14
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/snapshot/python"))
import snapshot


class Wrong(snapshot.Branch):
    def has_recorded(self, id):
        return id in self.recordings


Wrong().node.run()
