# test: snap-install-lossy  a leader sends a follower nothing until it acknowledges the snapshot
# next: What does the leader send next
# source: https://github.com/dgraph-io/dgraph/pull/2707  rule 33
# rule: 33, 21
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft/python"))
import raft


class Wrong(raft.Raft):
    def send_snapshot(self, peer):
        follower = self.followers[peer]
        if getattr(follower, "paused_at", None) != follower.next:
            follower.paused_at = follower.next
            super().send_snapshot(peer)


raft.main(Wrong)
