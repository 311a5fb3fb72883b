# test: table-join  a joining node pings every name in node_ids
# next: names from node_ids
# rule: 7
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/kademlia/python"))
from kademlia import Kademlia, main


class Wrong(Kademlia):
    def bootstrap(self, msg, reply):
        for name in self.node.node_ids:
            if name != self.node.node_id:
                self.call(name, {"type": "ping"}, lambda reply: None)
        super().bootstrap(msg, reply)


main(Wrong)
