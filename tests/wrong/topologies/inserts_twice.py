# test: dynamic-loss  a repeated insert makes the new node its own successor
# next: same answer as the first
# rule: 21
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/topologies/python"))
import topologies


class Wrong(topologies.DynamicRing):
    def on_insert(self, msg):
        self.handed.clear()
        super().on_insert(msg)


topologies.DynamicRing = Wrong
topologies.Router().node.run()
