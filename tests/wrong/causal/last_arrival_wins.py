# test: leaders-copy  a write that arrives late replaces a newer one
# next: arrives late replace a newer one
# rule: 2
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/causal/python"))
from causal import Replica, main


class Wrong(Replica):
    def is_ready(self, write):
        return True

    def wins(self, write, current):
        return True


main(Wrong)
