# test: repair-delete  tombstones are discarded after a minute
# next: tombstone
# rule: 16
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/quorum/python"))
from quorum import Quorum, main


class Wrong(Quorum):
    def keep(self, key, state):
        super().keep(key, state)
        if not state["values"]:
            self.node.timer("expire " + key, 60000, lambda: self.forget(key))

    def forget(self, key):
        self.states.pop(key, None)
        self.tree.clear()


main(Wrong)
