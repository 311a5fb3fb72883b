# test: storm  an empty value is stored as a tombstone
# next: tell an empty value from a tombstone
# rule: 1, 2
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/lsm/python"))
import lsm


class Wrong(lsm.Server):
    def encode(self, key, value):
        return super().encode(key, value or None)


lsm.main(Wrong)
