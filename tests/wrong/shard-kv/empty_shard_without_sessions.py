# test: move-sessions  a shard without keys is sent without its sessions
# next: does the session table move with the shard
# rule: 21
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/shard-kv/python"))
kv = __import__("shard-kv")


class Shards(kv.Shards):
    def export(self, shard):
        return super().export(shard) if self.data[shard].map else None


class Wrong(kv.ShardKv):
    shards_class = Shards


kv.raft_kv.main(Wrong)
