# test: restore-crash  snapshots are not saved
# next: save each snapshot
# rule: 17
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/snapshot/python"))
import snapshot


class Wrong(snapshot.Branch):
    parts = {}

    def save(self, id, part):
        self.parts[id] = part

    def load(self, id):
        return self.parts.get(id)


Wrong().node.run()
