# test: compare-five  vectors with different names in them cannot be compared
# next: treat a missing entry as 0
# rule: 9
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/vector/python"))
import vector


class Wrong(vector.Vector):
    def compare(self, a, b):
        return super().compare(a, b) if a.keys() == b.keys() else "concurrent"


vector.main(Wrong)
