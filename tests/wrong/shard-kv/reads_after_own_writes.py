# test: move-one-owner  a leader that has applied its whole log answers reads from its own map
# next: deposed leader
# rule: 19, 13
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/shard-kv/python"))
kv = __import__("shard-kv")


class Wrong(kv.ShardKv):
    def propose(self, msg):
        body = msg["body"]
        if body["type"] == "read" and self.applied == self.last_index():
            self.node.reply(msg, self.store.data[body["key"] % kv.SHARDS].execute(body))
        else:
            super().propose(msg)


kv.raft_kv.main(Wrong)
