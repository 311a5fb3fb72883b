# test: ring-repair  a packet for a crashed node loops
# next: Which node drops the packet
# rule: 11, 4
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/topologies/python"))
from topologies import Router


class Wrong(Router):
    def bypass(self, packet, previous, crashed):
        self.transmit(packet, crashed, (2 * crashed - previous) % self.size)


Wrong().node.run()
