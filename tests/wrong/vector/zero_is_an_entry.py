# test: compare-five  an entry 0 is another one than none
# next: treat a missing entry as 0
# rule: 9
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/vector/python"))
import vector


class Wrong(vector.Vector):
    def compare(self, a, b):
        return "equal" if a == b else super().compare(a, b) if super().compare(a, b) != "equal" else "before"


vector.main(Wrong)
