# test: gossip-paths  the view has only the successor
# next: the random peers
# rule: 15
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/topologies/python"))
from topologies import Router


class Wrong(Router):
    def choose_view(self):
        return [self.successor(self.me)]


Wrong().node.run()
