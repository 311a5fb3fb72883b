# test: ring-paths  a broadcast circles the ring forever
# next: already forwarded
# rule: 4, 6
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/topologies/python"))
from topologies import Router


class Wrong(Router):
    def is_new(self, value):
        return True


Wrong().node.run()
