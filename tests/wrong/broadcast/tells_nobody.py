# test: five-nodes
# next: Does that node send it to the others
# rule: 1
"""Every node keeps what it was given."""
from base.broadcaster import Star


class Wrong(Star):
    def peers(self):
        return []


Wrong().run()
