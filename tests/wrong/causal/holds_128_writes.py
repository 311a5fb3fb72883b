# test: deps-restart  a node acknowledges more held writes than it keeps
# next: held
# rule: 14, 4
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/causal/python"))
from causal import Replica, main


class Wrong(Replica):
    def accept(self, writes):
        super().accept(writes)
        self.held = self.held[:128]


main(Wrong)
