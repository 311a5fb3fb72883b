# part: map-basic
"""Every log starts with a committed entry, and a new leader first sends a heartbeat that has only its term."""
import pathlib
import sys

sys.path.append(str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft-kv/python"))
raft_kv = __import__("raft-kv")


class Variant(raft_kv.RaftKv):
    def on_init(self, msg):
        super().on_init(msg)
        self.greeted = set()
        if self.last_index() == 0:
            self.term = max(self.term, 1)
            self.log = [{"term": 1, "op": None}]
        self.set_commit(1)

    def replicate(self, peer):
        if (peer, self.term) in self.greeted:
            super().replicate(peer)
        else:
            self.node.send(peer, {"type": "append_entries", "term": self.term})

    def on_append_entries(self, src, body):
        if "entries" in body or body["term"] < self.term:
            super().on_append_entries(src, body)
        else:
            self.follow(src)
            self.answer_append(src, True, 0)

    def on_appended(self, src, body):
        self.greeted.add((src, body["term"]))
        super().on_appended(src, body)


raft_kv.main(Variant)
