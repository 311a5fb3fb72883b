# test: snap-bounded  a follower rejects an append_entries that begins inside its snapshot
# next: that follower's snapshot
# rule: 19, 3
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft-kv/python"))
raft_kv = __import__("raft-kv")


class Wrong(raft_kv.RaftKv):
    def on_append_entries(self, src, body):
        if body["term"] == self.term and body["prev_log_index"] < self.snapshot["index"]:
            self.follow(src)
        else:
            super().on_append_entries(src, body)

    def replicate(self, peer):
        self.next[peer] = min(self.next[peer], self.match[peer] + 1) if self.match[peer] else self.next[peer]
        super().replicate(peer)


raft_kv.main(Wrong)
