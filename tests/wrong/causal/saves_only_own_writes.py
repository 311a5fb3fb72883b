# test: leaders-restart  writes from other nodes are acknowledged but not saved
# next: still have every write
# rule: 5
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/causal/python"))
from causal import NODE_SLOTS, Replica, main


class Wrong(Replica):
    def save(self):
        self.node.save("writes", [w for w in self.writes.values() if w.version % NODE_SLOTS == self.number])


main(Wrong)
