# test: deps-restart  a held write is acknowledged but kept only in memory
# next: held write lost in a restart
# rule: 14
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/causal/python"))
from causal import Replica, main


class Wrong(Replica):
    def save(self):
        self.node.save("writes", [w for w in self.writes.values() if w.version in self.visible])


main(Wrong)
