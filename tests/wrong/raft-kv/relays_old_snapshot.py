# test: everything  after installing a snapshot, a node sends the state of its own last one with the new index
# next: the snapshot that the node sends
# rule: 18
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft-kv/python"))
raft_kv = __import__("raft-kv")


class Wrong(raft_kv.RaftKv):
    own = None

    def fold(self):
        before = self.snapshot
        super().fold()
        if self.snapshot is not before:
            self.own = self.snapshot["store"]

    def send_snapshot(self, peer):
        saved = self.snapshot
        self.snapshot = dict(saved, store=self.own or saved["store"])
        super().send_snapshot(peer)
        self.snapshot = saved


raft_kv.main(Wrong)
