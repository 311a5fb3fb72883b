# test: five-nodes
# next: no message sent to n5 contains 100
# rule: 1
"""Converges on all nodes but one: an off-by-one in the list of peers."""
from base.broadcaster import Star


class Wrong(Star):
    def peers(self):
        return [name for name in self.star() if name in self.node.node_ids[:-1]]


Wrong().run()
