# test: storm  the set of values seen has only their lowest 32 bits
# next: same lowest 32 bits
# rule: 3
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/topologies/python"))
from topologies import Router


class Wrong(Router):
    def is_new(self, value):
        return super().is_new(value & 0xffffffff)


Wrong().node.run()
