# test: move-one-owner  two owners: the new one serves as soon as it has the configuration
# next: Does group 2 wait for the data
# rule: 19, 20
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/shard-kv/python"))
kv = __import__("shard-kv")


class Shards(kv.Shards):
    def serves(self, shard):
        return self.is_assigned(shard)

    def serve(self, shard, op):
        if self.state(shard) == "arriving":
            return kv.raft_kv.Store().apply(op)
        return super().serve(shard, op)


class Wrong(kv.ShardKv):
    shards_class = Shards


kv.raft_kv.main(Wrong)
