# test: serve-garbage  a data node answers query from its group's configuration
# next: own kind of group
# rule: 15
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/shard-kv/python"))
kv = __import__("shard-kv")


class Wrong(kv.ShardKv):
    def on_request(self, msg):
        if self.group and msg["body"]["type"] == "query":
            self.node.reply(msg, dict(self.store.config, type="query_ok"))
        else:
            super().on_request(msg)


kv.raft_kv.main(Wrong)
