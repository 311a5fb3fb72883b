# test: config-balance  each replica fills the groups in an order of its own
# next: rebalancing deterministic
# rule: 2
import os
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/shard-kv/python"))
kv = __import__("shard-kv")


class Controller(kv.Controller):
    def rebalance(self, shards, groups):
        first = int(os.environ["DLAB_NODE"][1:]) % len(groups)
        return super().rebalance(shards, groups[first:] + groups[:first])


class Wrong(kv.ShardKv):
    controller_class = Controller


kv.raft_kv.main(Wrong)
