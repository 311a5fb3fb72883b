# test: deps-album  a replicated write becomes visible as soon as it arrives
# next: became visible before one that it depends on
# rule: 12
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/causal/python"))
from causal import Replica, main


class Wrong(Replica):
    def is_ready(self, write):
        return True


main(Wrong)
