# test: primary-partition  a request needs every node
# next: which nodes does it wait for
# rule: 4
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/cap/python"))
from cap import Cap, main


class Wrong(Cap):
    def quorum(self):
        return len(self.node.node_ids)


main(Wrong)
