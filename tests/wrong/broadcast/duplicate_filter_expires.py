# test: partition
# next: however late a retransmission comes
# rule: 2
"""Keeps its values in a list, and recognizes a duplicate for only 30 seconds."""
from base.broadcaster import Star


class Wrong(Star):
    def __init__(self):
        super().__init__()
        self.delivered = []

    def learn(self, value):
        if value not in self.values:
            self.delivered.append(value)
            self.node.timer(f"expire {value}", 30000, lambda: self.values.discard(value))
        super().learn(value)

    def listed(self):
        return self.delivered


Wrong().run()
