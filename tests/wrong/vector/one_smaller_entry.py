# test: compare-two  one entry that is smaller makes the whole vector the earlier one
# next: check every entry of both
# rule: 8
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/vector/python"))
import vector


class Wrong(vector.Vector):
    def compare(self, a, b):
        if a == b:
            return "equal"
        return "before" if any(a.get(name, 0) < count for name, count in b.items()) else "after"


vector.main(Wrong)
