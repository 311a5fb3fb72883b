# test: count-one  one number as in the lab lamport, written as the node's own entry
# next: take the maximum of every entry
# rule: 1
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/vector/python"))
import vector


class Wrong(vector.Vector):
    def merge(self, a, b):
        return {self.node.node_id: max([0, *a.values(), *b.values()])}


vector.main(Wrong)
