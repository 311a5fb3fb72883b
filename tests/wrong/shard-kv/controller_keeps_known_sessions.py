# test: config-failover  installing a snapshot adds only the sessions that the controller lacks
# next: is it in the snapshots
# rule: 8
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/shard-kv/python"))
kv = __import__("shard-kv")


class Wrong(kv.ShardKv):
    def install(self, snapshot):
        old = self.store
        super().install(snapshot)
        if not self.group:
            self.store.sessions.update(old.sessions)


kv.raft_kv.main(Wrong)
