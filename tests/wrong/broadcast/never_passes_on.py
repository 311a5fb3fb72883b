# test: five-nodes
# next: forward values that it learns from other nodes
# rule: 1
"""Tells its own values to the first node, which keeps them to itself."""
from base.broadcaster import Star


class Wrong(Star):
    def on_gossip(self, msg):
        self.values.update(msg["body"]["values"])
        self.node.reply(msg, {"type": "gossip_ok"})


Wrong().run()
