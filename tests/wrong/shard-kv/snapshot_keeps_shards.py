# test: storm  installing a snapshot keeps the shards that it lacks
# next: delete those that it lacks
# rule: 25
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/shard-kv/python"))
kv = __import__("shard-kv")


class Wrong(kv.ShardKv):
    def install(self, snapshot):
        old = self.store.data if self.group else None
        super().install(snapshot)
        if old:
            self.store.data = {**old, **self.store.data}


kv.raft_kv.main(Wrong)
