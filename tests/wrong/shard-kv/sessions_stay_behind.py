# test: move-sessions  a shard moves without its session table
# next: does the session table move with the shard
# rule: 21
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/shard-kv/python"))
kv = __import__("shard-kv")


class Shards(kv.Shards):
    def export(self, shard):
        return dict(super().export(shard), sessions={})


class Wrong(kv.ShardKv):
    shards_class = Shards


kv.raft_kv.main(Wrong)
