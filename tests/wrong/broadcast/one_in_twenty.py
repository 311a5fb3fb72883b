# test: one-node
# next: n1 did not answer broadcast
# rule: 8
"""Answers one request in twenty."""
from base.broadcaster import Flood


class Wrong(Flood):
    def on_broadcast(self, msg):
        if self.node.random(20) == 0:
            super().on_broadcast(msg)

    def on_read(self, msg):
        if self.node.random(20) == 0:
            super().on_read(msg)


Wrong().run()
