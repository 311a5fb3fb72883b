# test: garbage
# next: n1 exited with status 1
# rule: 5
"""Trusts that every broadcast carries a message."""
from base.broadcaster import Star


class Wrong(Star):
    def on_broadcast(self, msg):
        self.learn(int(msg["body"]["message"]))
        self.node.reply(msg, {"type": "broadcast_ok"})


Wrong().run()
