# test: move-one-owner  two owners: the old one serves a shard that it has already sent
# next: does group 2 freeze the shard
# rule: 19
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/shard-kv/python"))
kv = __import__("shard-kv")


class Shards(kv.Shards):
    def serves(self, shard):
        return shard in self.data


class Wrong(kv.ShardKv):
    shards_class = Shards


kv.raft_kv.main(Wrong)
