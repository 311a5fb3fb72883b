# test: mesh-route  a packet for a crashed node is repeated every second
# next: drops a packet that cannot be delivered
# rule: 4
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/topologies/python"))
import topologies


class Wrong(topologies.Router):
    def bypass(self, packet, previous, crashed):
        self.node.timer(f"{packet['value']} {crashed}", 1000, lambda: self.transmit(packet, previous, crashed))


Wrong().node.run()
