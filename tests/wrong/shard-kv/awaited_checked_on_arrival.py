# test: handoff-crash  checks that a shard is awaited when its transfer arrives, but not when that entry is applied
# next: install a late or duplicate transfer after the write
# rule: 26 then 20
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/shard-kv/python"))
kv = __import__("shard-kv")


class Shards(kv.Shards):
    def apply(self, op):
        if op.get("awaited") and op["number"] == self.config["number"]:
            self.data.pop(op["shard"], None)
        return super().apply(op)


class Wrong(kv.ShardKv):
    shards_class = Shards

    def command(self, msg):
        op = super().command(msg)
        if op["type"] == "install_shard":
            op["awaited"] = op["number"] == self.store.config["number"] and self.store.state(op["shard"]) == "arriving"
        return op

    def is_pending(self, op):
        return op["type"] != "install_shard" and super().is_pending(op)


kv.raft_kv.main(Wrong)
