# test: efficient
# next: which already have it
# rule: 10
"""Every node tells every value to every other: about n times n messages for one."""
from base.broadcaster import Flood

Flood().run()
