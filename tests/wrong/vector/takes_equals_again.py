# test: use-five  does not see that it has a write already when that comes again
# next: when two version vectors are equal
# rule: 10
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/vector/python"))
import vector


class Wrong(vector.Vector):
    def take(self, value, time):
        if len(self.versions) < 5 and self.compare(time, self.seen()) == "equal":
            self.versions.append([value, time])
        super().take(value, time)


vector.main(Wrong)
