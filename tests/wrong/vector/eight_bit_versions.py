# test: use-five  the entries of a version vector wrap around at 256
# next: compare the version vectors
# rule: 11, 12
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/vector/python"))
import vector


class Wrong(vector.Vector):
    def grow(self, time):
        return {name: count % 256 for name, count in super().grow(time).items()}


vector.main(Wrong)
