# test: dynamic-join  every node joins through n1
# next: node_ids
# rule: 19
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/topologies/python"))
import topologies


class Wrong(topologies.DynamicRing):
    def on_join(self, msg):
        msg["body"]["contact"] = self.node.node_ids[0]
        super().on_join(msg)


topologies.DynamicRing = Wrong
topologies.Router().node.run()
