# test: serve-owner  a group serves whatever it is asked for
# next: check that it owns shard
# rule: 14
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/shard-kv/python"))
kv = __import__("shard-kv")


class Shards(kv.Shards):
    def serves(self, shard):
        return True

    def serve(self, shard, op):
        return self.data.get(shard, kv.raft_kv.Store()).apply(op)


class Wrong(kv.ShardKv):
    shards_class = Shards


kv.raft_kv.main(Wrong)
