# test: compare-five  compares only the entries that both vectors have
# next: treat a missing entry as 0
# rule: 9
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/vector/python"))
import vector


class Wrong(vector.Vector):
    def knows(self, a, b):
        return all(a[name] >= count for name, count in b.items() if name in a)


vector.main(Wrong)
