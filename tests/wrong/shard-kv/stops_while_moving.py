# test: handoff-available  a group serves nothing until all its handoffs are complete
# next: keep serving this shard
# rule: 24
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/shard-kv/python"))
kv = __import__("shard-kv")


class Shards(kv.Shards):
    def serves(self, shard):
        return self.is_settled() and super().serves(shard)


class Wrong(kv.ShardKv):
    shards_class = Shards


kv.raft_kv.main(Wrong)
