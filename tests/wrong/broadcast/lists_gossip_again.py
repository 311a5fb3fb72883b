# test: five-nodes
# next: whether it already has the value
# rule: 2
"""Adds what it hears to a list, also when it stands there already."""
from base.broadcaster import Flood


class Wrong(Flood):
    def __init__(self):
        super().__init__()
        self.values = []

    def learn(self, value):
        self.values.append(value)
        for peer in self.node.node_ids:
            self.tell(peer, value)

    def on_gossip(self, msg):
        self.values.append(msg["body"]["value"])


Wrong().run()
