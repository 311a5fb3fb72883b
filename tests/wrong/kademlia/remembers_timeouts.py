# test: storm  a node that has timed out is excluded until it sends a message
# next: only for the rest of one lookup
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/kademlia/python"))
from kademlia import Kademlia, Lookup, main


dead = set()


class Excluding(Lookup):
    def closest(self):
        self.failed |= dead
        return super().closest()


class Wrong(Kademlia):
    lookup_class = Excluding

    def evict(self, name):
        dead.add(name)
        super().evict(name)

    def observe(self, name, id, may_probe=True):
        dead.discard(name)
        super().observe(name, id, may_probe)


main(Wrong)
