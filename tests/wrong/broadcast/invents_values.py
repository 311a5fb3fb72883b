# test: one-node
# next: Can it alter a value
# rule: 2
"""Reads give a value that nobody ever broadcast."""
from base.broadcaster import Star


class Wrong(Star):
    def listed(self):
        return sorted(self.values) + [424242]


Wrong().run()
