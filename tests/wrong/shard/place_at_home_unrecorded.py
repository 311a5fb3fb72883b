# test: storm  the directory omits a key that is on the chosen node already
# next: record every placement
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/shard/python"))
from shard import Shard, main


class Wrong(Shard):
    def place(self, msg):
        if self.home(self.map["now"], msg["body"]["key"]) == msg["body"]["node"] and not self.missing:
            self.node.reply(msg, {"type": "place_ok"})
        else:
            super().place(msg)


main(Wrong)
