# test: storm  a node that timed out is bypassed for a second
# next: remember a crash
# rule: 3, 11, 13, 16
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/topologies/python"))
from topologies import Router


class Wrong(Router):
    down_until = {}

    def bypass(self, packet, previous, crashed):
        if self.node.now() >= self.down_until.get(crashed, 0):
            self.down_until[crashed] = self.node.now() + 1000
        super().bypass(packet, previous, crashed)

    def transmit(self, packet, previous, peer):
        (self.bypass if self.node.now() < self.down_until.get(peer, 0) else super().transmit)(packet, previous, peer)


Wrong().node.run()
