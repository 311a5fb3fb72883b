"""Excludes a node that has timed out from all lookups, until that node sends a message."""
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/kademlia/python"))
from kademlia import Kademlia, Lookup, main


dead = set()


class Excluding(Lookup):
    def closest(self):
        self.failed |= dead
        return super().closest()


class Remembering(Kademlia):
    lookup_class = Excluding

    def evict(self, name):
        dead.add(name)
        super().evict(name)

    def observe(self, name, id, may_probe=True):
        dead.discard(name)
        super().observe(name, id, may_probe)


main(Remembering)
