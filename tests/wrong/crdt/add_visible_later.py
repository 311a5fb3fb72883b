# test: gset-partition  with peers, an element enters the local set only after a gossip period
# next: into its own set before it replies
# rule: 2
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/crdt/python"))
from crdt import GOSSIP_MS, GSet, main


class Wrong(GSet):
    def __init__(self, node):
        super().__init__(node)
        self.pending = set()

    def add(self, element):
        if len(self.node.node_ids) == 1:
            super().add(element)
        self.pending.add(element)
        self.node.timer("apply %d" % element, GOSSIP_MS, lambda: self.elements.add(element))

    def state(self):
        return sorted(self.elements | self.pending)


main(Wrong)
