# test: storm  n4 executes one of the first requests again when a Byzantine primary orders it twice
# next: skip one that it has executed
# rule: 17
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/pbft/python"))
from pbft import Replica, main


class Wrong(Replica):
    def run(self, digest, msg):
        if self.node.node_id == "n4" and self.executed <= 4:
            self.last.pop(msg["src"], None)
        super().run(digest, msg)


main(Wrong)
