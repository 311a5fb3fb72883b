# test: snap-sessions  the leader sends its present state with the index of its last snapshot
# next: exactly its last index
# rule: 18
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft-kv/python"))
raft_kv = __import__("raft-kv")


class Wrong(raft_kv.RaftKv):
    def send_snapshot(self, peer):
        self.snapshot = dict(self.snapshot, store=self.store.save())
        super().send_snapshot(peer)


raft_kv.main(Wrong)
