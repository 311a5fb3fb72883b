# test: config-failover  an installed snapshot's configurations are appended to the old ones
# next: received install_snapshot
# rule: 2 then 3
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/shard-kv/python"))
kv = __import__("shard-kv")


class Wrong(kv.ShardKv):
    def install(self, snapshot):
        old = None if self.group else self.store.configs
        super().install(snapshot)
        if old:
            self.store.configs = old + self.store.configs[1:]


kv.raft_kv.main(Wrong)
