# test: tight
# next: could be batched
# rule: 11
"""A tree, retries, and one message for each value on each edge: no batches."""
from base.broadcaster import Flood


class Wrong(Flood):
    def peers(self):
        return self.star()

    def on_gossip(self, msg):
        self.learn(msg["body"]["value"], skip=msg["src"])
        self.node.reply(msg, {"type": "gossip_ok"})

    def tell(self, peer, value):
        def answer(msg):
            if msg["body"]["type"] == "error":
                self.tell(peer, value)
        self.node.rpc(peer, {"type": "gossip", "value": value}, answer, 1000)


Wrong().run()
