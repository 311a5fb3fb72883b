# test: compare-two  compares only the low 32 bits of each entry
# next: exceed 32 bits
# rule: 8
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/vector/python"))
import vector


class Wrong(vector.Vector):
    def knows(self, a, b):
        return all(a.get(name, 0) % 2**32 >= count % 2**32 for name, count in b.items())


vector.main(Wrong)
