# test: use-five  keeps the three greatest entries of a vector, so that it does not grow
# next: compare the version vectors of the two writes
# rule: 11
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/vector/python"))
import vector


class Wrong(vector.Vector):
    def grow(self, time):
        time = super().grow(time)
        kept = sorted(time, key=lambda name: (name == self.node.node_id, time[name]))[-3:] if self.versions else time
        return {name: time[name] for name in kept}


vector.main(Wrong)
