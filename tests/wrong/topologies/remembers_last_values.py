# test: gossip-paths  only the last 32 values count as seen
# next: limit on the values that a node remembers
# rule: 4, 6
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/topologies/python"))
from topologies import Router


class Wrong(Router):
    recent = []

    def is_new(self, value):
        new = value not in self.recent[-32:]
        if new:
            self.recent.append(value)
        return new


Wrong().node.run()
