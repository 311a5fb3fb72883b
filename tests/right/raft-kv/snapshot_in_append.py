# part: snap-bounded
"""A lagging follower gets the snapshot and the entries after it in one append_entries, with prev_log_index -1."""
import pathlib
import sys

sys.path.append(str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft-kv/python"))
raft_kv = __import__("raft-kv")


class Variant(raft_kv.RaftKv):
    def send_snapshot(self, peer):
        entries = self.log[:raft_kv.BATCH_ENTRIES]
        self.node.send(peer, {"type": "append_entries", "term": self.term, "prev_log_index": -1,
                              "snapshot": self.snapshot, "entries": entries, "leader_commit": self.commit})
        self.next[peer] = self.snapshot["index"] + len(entries) + 1

    def on_append_entries(self, src, body):
        snapshot = body.get("snapshot")
        if snapshot and body["term"] == self.term:
            if snapshot["index"] > self.commit:
                self.install(snapshot)
            body.update(prev_log_index=snapshot["index"], prev_log_term=snapshot["term"])
        super().on_append_entries(src, body)


raft_kv.main(Variant)
