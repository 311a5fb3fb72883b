# test: efficient
# next: repeated an earlier message
# rule: 10
"""Sends all that it knows to all others four times a second, new or not."""
from base.broadcaster import Star


class Wrong(Star):
    round_ms, timeout_ms = 250, 240

    def peers(self):
        return self.others()

    def batch_for(self, peer):
        return sorted(self.values)


Wrong().run()
