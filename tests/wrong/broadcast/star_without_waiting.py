# test: at-once  all goes by way of one node, which passes it on at once: two hops
# next: How many hops does it take
# rule: 13
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "right/broadcast"))
import neighbours


class Wrong(neighbours.Neighbours):
    def set_neighbours(self, names):
        me, hub = self.node.node_id, self.node.node_ids[0]
        super().set_neighbours([name for name in self.node.node_ids if name != me and hub in (name, me)])


neighbours.main(Wrong)
