# test: deps-independent  a write depends on everything that its node has seen
# next: depend on everything that its node had seen
# rule: 13
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/causal/python"))
from causal import Replica, main


class Wrong(Replica):
    def dependencies(self, context):
        return sorted(self.visible)


main(Wrong)
