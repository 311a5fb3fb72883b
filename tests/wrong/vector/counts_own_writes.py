# test: use-two  the vector of a write counts the writes of this replica, and not what it had seen of others
# next: compare the version vectors of the two writes
# rule: 11
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/vector/python"))
import vector


class Wrong(vector.Vector):
    def seen(self):
        return {name: count for name, count in super().seen().items() if name == self.node.node_id}


vector.main(Wrong)
