# test: use-two  a value does not get a copy of the vector: it changes with all that the replica hears of later
# next: compare the version vectors of these two writes
# rule: 12
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/vector/python"))
import vector


class Wrong(vector.Vector):
    def __init__(self):
        super().__init__()
        self.writes = {}

    def grow(self, time):
        if time is not self.writes:
            return super().grow(time)
        me = self.node.node_id
        self.writes[me] = self.writes.get(me, 0) + 1
        return self.writes

    def seen(self):
        return self.writes

    def take(self, value, time):
        for name, count in time.items():
            self.writes[name] = max(self.writes.get(name, 0), count)
        super().take(value, time)


vector.main(Wrong)
