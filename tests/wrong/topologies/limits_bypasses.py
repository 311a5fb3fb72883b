# test: gossip-repair  a packet skips at most eight crashed nodes
# next: however many there are
# rule: 16
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/topologies/python"))
from topologies import Router


class Wrong(Router):
    def bypass(self, packet, previous, crashed):
        if packet.get("skips", 0) < 8:
            super().bypass(dict(packet, skips=packet.get("skips", 0) + 1), previous, crashed)


Wrong().node.run()
