# test: marker-order  the balance is copied when the last marker arrives
# next: record its balance once
# rule: 8
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/snapshot/python"))
import snapshot


class Wrong(snapshot.Branch):
    def save(self, id, part):
        super().save(id, dict(part, balance=self.balance))


Wrong().node.run()
