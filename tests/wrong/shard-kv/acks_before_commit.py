# test: handoff-crash  the new leader acknowledges a shard when it appends it
# next: until the new owner has committed
# rule: 27, 20
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/shard-kv/python"))
kv = __import__("shard-kv")


class Wrong(kv.ShardKv):
    def on_handoff(self, msg):
        body = msg["body"]
        if body["type"] == "install_shard" and self.role == "leader" and body["number"] == self.store.config["number"]:
            self.node.reply(msg, {"type": "install_shard_ok", "number": body["number"], "shard": body["shard"]})
        super().on_handoff(msg)


kv.raft_kv.main(Wrong)
