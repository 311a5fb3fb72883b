# test: partition
# next: acknowledged this particular value
# rule: 7
"""Tries each message twice, one second apart; a cut lasts longer."""
from base.broadcaster import Flood


class Wrong(Flood):
    def tell(self, peer, value, tries=2):
        def answer(msg):
            if msg["body"]["type"] == "error" and tries > 1:
                self.tell(peer, value, tries - 1)
        self.node.rpc(peer, {"type": "gossip", "value": value}, answer, 1000)


Wrong().run()
