# test: serve-owner  a leader acknowledges a write if its map already has that value
# next: fail or change nothing
# rule: 13
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/shard-kv/python"))
kv = __import__("shard-kv")


class Wrong(kv.ShardKv):
    def propose(self, msg):
        body = msg["body"]
        if body["type"] == "write" and self.store.data[body["key"] % kv.SHARDS].map.get(body["key"]) == body["value"]:
            self.node.reply(msg, {"type": "write_ok"})
        else:
            super().propose(msg)


kv.raft_kv.main(Wrong)
