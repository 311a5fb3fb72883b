# test: moving-crash  the awaited senders are saved before the table, in another file
# next: did its transfer
# rule: 19
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/shard/python"))
from shard import Shard, main


class Wrong(Shard):
    def init(self, msg):
        saved = self.node.load("map")
        if saved:
            self.node.save("shard", [saved[0], self.node.load("table") or {}, saved[1]])
        super().init(msg)

    def save(self):
        self.node.save("map", [self.map, self.awaited])
        self.node.save("table", self.table)


main(Wrong)
