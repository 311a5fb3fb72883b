# test: store-get  put stores the value only at the closest node
# next: to all k nodes
# rule: 15
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/kademlia/python"))
from kademlia import Kademlia, main


class Wrong(Kademlia):
    def store_at(self, names, key, value, on_done):
        super().store_at(names[:1], key, value, on_done)


main(Wrong)
