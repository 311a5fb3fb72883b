# test: one-node
# next: replaces the set or removes values
# rule: 3
"""Keeps the last ten values only."""
from base.broadcaster import Star


class Wrong(Star):
    def listed(self):
        return sorted(self.values)[-10:]


Wrong().run()
