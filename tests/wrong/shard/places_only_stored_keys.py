# test: directory  a placement is forgotten if the key has no value yet
# next: had no value yet
# rule: 15
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/shard/python"))
from shard import Shard, main


class Wrong(Shard):
    def place(self, msg):
        def answered(reply):
            if reply["body"]["type"] == "get_ok":
                super(Wrong, self).place(msg)
            else:
                self.node.reply(msg, {"type": "place_ok"})
        key = msg["body"]["key"]
        self.node.rpc(self.home(self.map["now"], key), {"type": "get", "key": key}, answered)


main(Wrong)
