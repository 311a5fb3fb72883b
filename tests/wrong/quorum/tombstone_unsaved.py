# test: repair-delete  a replica does not save the delete of a value that it never had
# next: keep a tombstone
# rule: 16, 8
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/quorum/python"))
from quorum import Quorum, main


class Wrong(Quorum):
    def keep(self, key, state):
        if state["values"] or key in self.states:
            super().keep(key, state)
        else:
            self.states[key] = state
            self.tree.clear()


main(Wrong)
