# test: dynamic-loss  a packet is sent once
# next: retransmit
# rule: 21
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/topologies/python"))
import topologies


class Wrong(topologies.DynamicRing):
    def call(self, peer, body, *on_reply):
        if body["type"] == "packet":
            self.node.send(peer, body)
        else:
            super().call(peer, body, *on_reply)


topologies.DynamicRing = Wrong
topologies.Router().node.run()
