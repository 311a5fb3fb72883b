# test: handoff-crash  the leader sends its present state with the index of its last snapshot
# next: exactly its last index
# rule: 16, 13
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/shard-kv/python"))
kv = __import__("shard-kv")


class Wrong(kv.ShardKv):
    def send_snapshot(self, peer):
        self.snapshot = dict(self.snapshot, store=self.store.save())
        super().send_snapshot(peer)


kv.raft_kv.main(Wrong)
