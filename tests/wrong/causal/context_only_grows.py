# test: deps-nearest  a write does not clear the context
# next: still need afterwards
# rule: 15
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/causal/python"))
from causal import Replica, main


class Wrong(Replica):
    def context_after_write(self, context, write):
        return context + [write.version]


main(Wrong)
