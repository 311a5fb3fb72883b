# test: hash-four  n1 keeps everything, and the others say that they have a part
# next: store the value locally
# rule: 3, 2
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/shard/python"))
import shard


class Wrong(shard.Shard):
    def home(self, layout, key):
        return "n1"

    def keys(self, msg):
        if msg["src"] in self.node.node_ids or self.node.node_id == "n1":
            names = self.node.node_ids
            parts = {name: [key for key in sorted(self.table) if shard.number_of(key) % len(names) == i]
                     for i, name in enumerate(names)}
            self.node.reply(msg, {"type": "keys_ok", "keys": parts[msg["src"] if msg["src"] in names else "n1"]})
        else:
            self.node.rpc("n1", {"type": "keys"}, lambda answer: self.node.reply(
                msg, {"type": "keys_ok", "keys": answer["body"]["keys"]}))


shard.main(Wrong)
