# test: store-get  a node that has been up for a while stores a value at its first contacts, without a lookup
# next: run a lookup for the key
# rule: 16
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/kademlia/python"))
from kademlia import K, Kademlia, main

SETTLED_MS = 700


class Wrong(Kademlia):
    def publish(self, key, value, on_done):
        if self.node.now() < SETTLED_MS:
            super().publish(key, value, on_done)
        else:
            self.store_at([self.node.node_id, *self.contacts()][:K], key, value, on_done)


main(Wrong)
