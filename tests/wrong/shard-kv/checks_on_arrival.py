# test: move-load  ownership is checked when a request arrives, but not when it is applied
# next: does the group check ownership
# rule: 20, 19
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/shard-kv/python"))
kv = __import__("shard-kv")


class Shards(kv.Shards):
    def serve(self, shard, op):
        return self.data[shard].apply(op) if shard in self.data else super().serve(shard, op)


class Wrong(kv.ShardKv):
    shards_class = Shards


kv.raft_kv.main(Wrong)
