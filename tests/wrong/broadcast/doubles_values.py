# test: one-node
# next: whether it already has the value
# rule: 2
"""Reads give every value twice."""
from base.broadcaster import Star


class Wrong(Star):
    def listed(self):
        return sorted(self.values) * 2


Wrong().run()
