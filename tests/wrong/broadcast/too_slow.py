# test: efficient
# next: how long is it queued before each hop
# rule: 10
"""Few messages, and late: each hop waits up to four seconds."""
from base.broadcaster import Star


class Wrong(Star):
    round_ms = 4000


Wrong().run()
