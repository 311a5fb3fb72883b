# part: lookup-16
"""Chooses the k closest contacts, and then leaves out the node that asks."""
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/kademlia/python"))
from kademlia import Kademlia, main


class DropsAskerLast(Kademlia):
    def on_peer_request(self, msg):
        if msg["body"]["type"] != "find_node" or self.id < 0:
            return super().on_peer_request(msg)
        self.observe(msg["src"], msg["body"]["id"])
        closest = self.closest(self.contacts(), msg["body"]["target"])
        closest.pop(msg["src"], None)
        self.node.reply(msg, {"type": "find_node_ok", "id": self.id, "contacts": closest})


main(DropsAskerLast)
