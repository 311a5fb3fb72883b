# test: moving-crash  a transfer is saved as received, and then again with its keys
# next: did its transfer
# rule: 19
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/shard/python"))
from shard import Shard, main


class Wrong(Shard):
    def take(self, msg):
        if msg["body"]["number"] == self.map["number"] and msg["src"] in self.awaited:
            self.node.save("shard", [self.map, self.table, [name for name in self.awaited if name != msg["src"]]])
        super().take(msg)


main(Wrong)
