# test: config-failover  a retried change creates another configuration
# next: have a session table
# rule: 8
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/shard-kv/python"))
kv = __import__("shard-kv")


class Controller(kv.Controller):
    def apply(self, op):
        return self.execute(op)


class Wrong(kv.ShardKv):
    controller_class = Controller


kv.raft_kv.main(Wrong)
