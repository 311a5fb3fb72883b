# test: moving-keys  a new node takes puts at once, and then the old values that arrive
# next: was its state up to date
# rule: 18
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/shard/python"))
from shard import Shard, main


class Wrong(Shard):
    def serve(self, msg, act):
        key = msg["body"].get("key")
        if msg["body"]["type"] == "put" and type(key) is str and self.home(self.map["now"], key) == self.node.node_id:
            self.node.reply(msg, act(msg["body"]))
        else:
            super().serve(msg, act)


main(Wrong)
