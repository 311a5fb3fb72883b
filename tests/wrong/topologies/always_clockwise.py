# test: ring-paths  routes never take the predecessor
# next: closest to the destination
# rule: 5
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/topologies/python"))
from topologies import Router


class Wrong(Router):
    def next_hop(self, overlay, at, to):
        return self.successor(at)


Wrong().node.run()
