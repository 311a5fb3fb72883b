# test: gset-partition  the state is sent only when it changes
# next: retransmit
# rule: 3
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/crdt/python"))
from crdt import Replica, main


class Wrong(Replica):
    def gossip(self):
        for peer in self.node.node_ids:
            if peer != self.node.node_id:
                self.send_state(peer)


main(replica=Wrong)
