# test: storm  values are cut to 32 bits
# next: all 64 bits
# rule: 1
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/replication/python"))
from replication import Replica, main


class Wrong(Replica):
    def append(self, entry):
        return super().append(entry[:1] + [(value + 2**31) % 2**32 - 2**31 for value in entry[1:]])


main(Wrong)
