# part: map-five
"""The messages count entries from 0. A leader commits at its heartbeat, and each message announces at most two more
committed entries. So the first leader_commit that is not -1 is below what a majority has acknowledged."""
import pathlib
import sys

sys.path.append(str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft-kv/python"))
raft_kv = __import__("raft-kv")


class Variant(raft_kv.RaftKv):
    announced = 0

    def advance_commit(self):
        pass

    def heartbeat(self):
        super().advance_commit()
        super().heartbeat()

    def replicate(self, peer):
        previous = self.next[peer] - 1
        entries = self.entries_after(previous)[:raft_kv.BATCH_ENTRIES]
        self.announced = min(self.commit, self.announced + 2)
        self.node.send(peer, {"type": "append_entries", "term": self.term, "prev_log_index": previous - 1,
                              "prev_log_term": self.term_at(previous), "entries": entries,
                              "leader_commit": self.announced - 1})
        self.next[peer] += len(entries)

    def on_append_entries(self, src, body):
        super().on_append_entries(src, dict(body, prev_log_index=body["prev_log_index"] + 1,
                                            leader_commit=body["leader_commit"] + 1))


raft_kv.main(Variant)
