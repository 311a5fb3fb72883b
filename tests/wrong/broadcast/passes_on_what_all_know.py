# test: at-once  everybody tells everybody, also what came from one who has told everybody
# next: which already have it
# rule: 13
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "right/broadcast"))
import neighbours


class Wrong(neighbours.Neighbours):
    def set_neighbours(self, names):
        super().set_neighbours([name for name in self.node.node_ids if name != self.node.node_id])


neighbours.main(Wrong)
