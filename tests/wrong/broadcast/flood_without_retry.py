# test: partition
# next: Does the sender keep this value
# rule: 7
"""Floods well, and sends nothing again: what was said during a cut is never heard on the other side."""
from base.broadcaster import Flood

Flood().run()
