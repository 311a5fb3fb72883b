# test: handoff-late  only the check on arrival asks whether the data is there
# next: checked when a request is applied
# rule: 19, 20
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/shard-kv/python"))
kv = __import__("shard-kv")


class Shards(kv.Shards):
    def serve(self, shard, op):
        return kv.raft_kv.Store().apply(op) if self.state(shard) == "arriving" else super().serve(shard, op)


class Wrong(kv.ShardKv):
    shards_class = Shards


kv.raft_kv.main(Wrong)
