# test: tree-repair  a node handles the timeouts of at most 64 packets at a time
# next: packets that await an acknowledgement
# rule: 13
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/topologies/python"))
from topologies import Router


class Wrong(Router):
    sent = []

    def transmit(self, packet, previous, peer):
        self.sent = [t for t in self.sent if self.node.now() - t < 100] + [self.node.now()]
        if len(self.sent) <= 64:
            super().transmit(packet, previous, peer)
        elif peer != self.me:
            self.node.rpc(self.node.node_ids[peer], packet, lambda msg: None, 100)


Wrong().node.run()
