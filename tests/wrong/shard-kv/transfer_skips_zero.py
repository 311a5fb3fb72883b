# test: move-basic  a transfer leaves out the keys whose value is 0
# next: the value 0
# rule: 20
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/shard-kv/python"))
kv = __import__("shard-kv")


class Shards(kv.Shards):
    def export(self, shard):
        contents = super().export(shard)
        return dict(contents, map=[[key, value] for key, value in contents["map"] if value])


class Wrong(kv.ShardKv):
    shards_class = Shards


kv.raft_kv.main(Wrong)
