# test: garbage  takes the neighbours from any message topology, also from one without them
# next: n3 exited with status 1
# rule: 5
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "right/broadcast"))
import neighbours


class Wrong(neighbours.Neighbours):
    def on_topology(self, msg):
        near = msg["body"].get("topology")
        self.set_neighbours(near.get(self.node.node_id, []) if type(near) is dict else [])
        self.node.reply(msg, {"type": "topology_ok"})


neighbours.main(Wrong)
