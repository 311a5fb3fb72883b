# test: count-one  a vector that is far ahead of its own is taken for an error
# next: take the maximum of every entry
# rule: 1
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/vector/python"))
import vector


class Wrong(vector.Vector):
    def receive(self, time):
        leaps = any(count > self.time.get(name, 0) + 20 for name, count in time.items())
        return self.tick() if leaps else super().receive(time)


vector.main(Wrong)
