# test: handoff-late  any acknowledgement deletes a frozen shard
# next: committed this very transfer
# rule: 26
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/shard-kv/python"))
kv = __import__("shard-kv")


class Shards(kv.Shards):
    def delete(self, number, shard):
        super().delete(self.config["number"], shard)


class Wrong(kv.ShardKv):
    shards_class = Shards


kv.raft_kv.main(Wrong)
