# test: tree-paths  routes ignore the overlay
# next: the next hop
# rule: 12
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/topologies/python"))
from topologies import Router


class Wrong(Router):
    def next_hop(self, overlay, at, to):
        return to


Wrong().node.run()
