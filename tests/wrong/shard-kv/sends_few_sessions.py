# test: move-sessions  a transfer has only the newest 128 sessions
# next: kept, sent and installed
# rule: 21
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/shard-kv/python"))
kv = __import__("shard-kv")


class Shards(kv.Shards):
    def export(self, shard):
        contents = super().export(shard)
        return dict(contents, sessions=dict(list(contents["sessions"].items())[-128:]))


class Wrong(kv.ShardKv):
    shards_class = Shards


kv.raft_kv.main(Wrong)
