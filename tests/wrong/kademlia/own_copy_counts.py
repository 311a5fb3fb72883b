# test: store-get  the publisher's own copy takes the place of the fourth closest node's
# next: store at all of them
# rule: 16
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/kademlia/python"))
from kademlia import Kademlia, main


class Wrong(Kademlia):
    def store_at(self, names, key, value, on_done):
        if self.node.node_id not in names:
            names = names[:3] + [self.node.node_id]
        super().store_at(names, key, value, on_done)


main(Wrong)
