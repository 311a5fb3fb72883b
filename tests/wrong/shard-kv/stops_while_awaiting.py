# test: handoff-available  a group serves nothing while it awaits a shard
# next: waits for the controller or for another group
# rule: 24
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/shard-kv/python"))
kv = __import__("shard-kv")


class Shards(kv.Shards):
    def serves(self, shard):
        return super().serves(shard) and all(self.state(other) != "arriving" for other in range(kv.SHARDS))


class Wrong(kv.ShardKv):
    shards_class = Shards


kv.raft_kv.main(Wrong)
