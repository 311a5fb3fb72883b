# test: loss
# next: Does the sender keep this value
# rule: 7
"""Tells each value once to the node it must reach and asks for no answer: what is lost stays lost."""
from base.broadcaster import Flood


class Wrong(Flood):
    def on_gossip(self, msg):
        self.values.add(msg["body"]["value"])


Wrong().run()
