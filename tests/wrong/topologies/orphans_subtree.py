# test: tree-repair  a bypass goes only to the crashed node's parent
# next: orphaned subtree
# rule: 13
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/topologies/python"))
from topologies import Router


class Wrong(Router):
    def bypass(self, packet, previous, crashed):
        if crashed > 0 and (crashed - 1) // 2 != previous:
            self.transmit(packet, crashed, (crashed - 1) // 2)


Wrong().node.run()
