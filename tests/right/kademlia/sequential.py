"""One query at a time, from the k closest contacts. The publisher keeps a copy, and every holder always republishes."""
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/kademlia/python"))
from kademlia import Kademlia, Lookup, main


class SequentialLookup(Lookup):
    def __init__(self, owner, kind, target, on_done):
        super().__init__(owner, kind, target, on_done)
        self.candidates = {**owner.closest(owner.contacts(), target), owner.node.node_id: owner.id}

    def advance(self):
        if self.is_complete(self.closest()):
            self.finish()
        else:
            self.query(next(name for name in self.closest() if name not in self.replied))


class Sequential(Kademlia):
    lookup_class = SequentialLookup

    def publish(self, key, value, on_done):
        self.keep(key, value)
        super().publish(key, value, on_done)

    def maintain(self):
        self.node.timer("period", self.period_ms, self.maintain)
        self.received.clear()
        self.republish()


main(Sequential)
