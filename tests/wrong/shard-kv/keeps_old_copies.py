# test: handoff-available  the old owner never deletes a shard
# next: does the old owner delete a shard
# rule: 25
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/shard-kv/python"))
kv = __import__("shard-kv")


class Shards(kv.Shards):
    def __init__(self, saved, group):
        super().__init__(saved, group)
        self.old_keys = set()

    def delete(self, number, shard):
        self.old_keys.update(self.data[shard].map if self.state(shard) == "frozen" else ())
        super().delete(number, shard)

    def keys(self):
        return sorted(self.old_keys.union(super().keys()))


class Wrong(kv.ShardKv):
    shards_class = Shards


kv.raft_kv.main(Wrong)
