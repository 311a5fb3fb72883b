# test: gossip-repair  gossip relies on redundancy alone
# next: gap in the ring
# rule: 16
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/topologies/python"))
from topologies import Router


class Wrong(Router):
    def bypass(self, packet, previous, crashed):
        pass


Wrong().node.run()
