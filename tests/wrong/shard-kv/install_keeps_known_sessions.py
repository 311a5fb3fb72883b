# test: handoff-crash  installing a snapshot adds only the sessions that a shard lacks
# next: restore the session table
# rule: 16, 21
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/shard-kv/python"))
kv = __import__("shard-kv")


class Wrong(kv.ShardKv):
    def install(self, snapshot):
        old = self.store
        super().install(snapshot)
        if self.group:
            for shard in old.data.keys() & self.store.data.keys():
                self.store.data[shard].sessions.update(old.data[shard].sessions)


kv.raft_kv.main(Wrong)
