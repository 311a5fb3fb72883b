# test: config-failover  the leader answers a query with a number from its own list
# next: without contacting another node
# rule: 7
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/shard-kv/python"))
kv = __import__("shard-kv")


class Wrong(kv.ShardKv):
    def propose(self, msg):
        if msg["body"]["type"] == "query" and "number" in msg["body"]:
            self.node.reply(msg, self.store.query(msg["body"]["number"]))
        else:
            super().propose(msg)


kv.raft_kv.main(Wrong)
