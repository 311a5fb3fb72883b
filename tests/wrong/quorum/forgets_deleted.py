# test: repair-delete  half a second after a delete the key is forgotten, with all that was seen of it
# next: keep a tombstone
# rule: 16
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/quorum/python"))
import quorum


class Wrong(quorum.Quorum):
    def keep(self, key, state):
        super().keep(key, state)
        if not state["values"]:
            self.node.timer("forget " + key, 500, lambda: self.forget(key))

    def forget(self, key):
        self.states.pop(key, None)
        self.tree.clear()


quorum.main(Wrong)
