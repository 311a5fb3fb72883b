# test: storm  the new owner of a placed key serves it before its value has arrived
# next: wait for its transfer
# rule: 17
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/shard/python"))
from shard import Shard, main


class Wrong(Shard):
    def is_mine(self, key):
        return self.map["now"]["places"].get(key) == self.node.node_id or super().is_mine(key)


main(Wrong)
