# test: compare-two  wants every entry to be smaller, also those that can be equal
# next: check every entry of both
# rule: 8
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/vector/python"))
import vector


class Wrong(vector.Vector):
    def compare(self, a, b):
        names = {**a, **b}
        if a == b:
            return "equal"
        if all(a.get(name, 0) < b.get(name, 0) for name in names):
            return "before"
        return "after" if all(a.get(name, 0) > b.get(name, 0) for name in names) else "concurrent"


vector.main(Wrong)
