# test: use-five  takes out replaced values while it goes through the list: in Python, the one behind each is left out
# next: discard the earlier one
# rule: 11
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/vector/python"))
import vector


class Wrong(vector.Vector):
    def take(self, value, time):
        if any(self.compare(time, other) in ("before", "equal") for _, other in self.versions):
            return
        for version in self.versions:
            if self.compare(version[1], time) == "before":
                self.versions.remove(version)
        self.versions.append([value, time])


vector.main(Wrong)
