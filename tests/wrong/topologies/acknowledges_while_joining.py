# test: dynamic-concurrent  a joining node acknowledges a packet and drops it
# next: while it was joining
# rule: 21
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/topologies/python"))
import topologies


class Wrong(topologies.DynamicRing):
    def receive(self, msg):
        if self.successor is None:
            self.node.reply(msg, {"type": "packet_ok"})
        super().receive(msg)


topologies.DynamicRing = Wrong
topologies.Router().node.run()
