# test: mesh-broadcast  every receiver forwards on the mesh
# next: receivers forward it too
# rule: 6
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/topologies/python"))
from topologies import Router


class Wrong(Router):
    def should_flood(self, overlay, sender):
        return True


Wrong().node.run()
