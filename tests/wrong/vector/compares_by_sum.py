# test: compare-two  who has counted more events is later
# next: check every entry of both
# rule: 8
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/vector/python"))
import vector


class Wrong(vector.Vector):
    def compare(self, a, b):
        x, y = sum(a.values()), sum(b.values())
        return "before" if x < y else "after" if x > y else "equal" if a == b else "concurrent"


vector.main(Wrong)
