# test: ring-repair  a restarted node is bypassed forever
# next: still treat it as crashed
# rule: 11
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/topologies/python"))
from topologies import Router


class Wrong(Router):
    down = frozenset()

    def bypass(self, packet, previous, crashed):
        self.down |= {crashed}
        super().bypass(packet, previous, crashed)

    def transmit(self, packet, previous, peer):
        (self.bypass if peer in self.down else super().transmit)(packet, previous, peer)


Wrong().node.run()
