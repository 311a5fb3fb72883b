# test: lookup-16  a reply has only the three closest contacts
# next: does the reply take k contacts
# rule: 13
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/kademlia/python"))
from kademlia import Kademlia, main


class Wrong(Kademlia):
    def on_peer_request(self, msg):
        if msg["body"]["type"] != "find_node" or self.id < 0:
            return super().on_peer_request(msg)
        self.observe(msg["src"], msg["body"]["id"])
        closest = dict(list(self.closest(self.contacts(), msg["body"]["target"]).items())[:3])
        closest.pop(msg["src"], None)
        self.node.reply(msg, {"type": "find_node_ok", "id": self.id, "contacts": closest})


main(Wrong)
