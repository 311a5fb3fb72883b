# test: config-balance  every join and leave deals out all shards again
# next: start from the previous assignment
# rule: 6
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/shard-kv/python"))
kv = __import__("shard-kv")


class Controller(kv.Controller):
    def rebalance(self, shards, groups):
        return [groups[shard % len(groups)] for shard in range(kv.SHARDS)]


class Wrong(kv.ShardKv):
    controller_class = Controller


kv.raft_kv.main(Wrong)
