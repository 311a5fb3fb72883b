# test: restore-crash  a complete snapshot reaches the disk 20 ms later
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
        self.node.timer(f"save {id}", 20, lambda: snapshot.Branch.save(self, id, part))

    def load(self, id):
        return self.parts.get(id) or super().load(id)


Wrong().node.run()
