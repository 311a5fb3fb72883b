# test: gossip-paths  every packet goes to other peers
# next: choose its view once
# rule: 14
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/topologies/python"))
from topologies import Router


class Wrong(Router):
    def neighbours(self, overlay, at):
        return self.choose_view()


Wrong().node.run()
