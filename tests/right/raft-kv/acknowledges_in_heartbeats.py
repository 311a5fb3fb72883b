# part: map-basic
"""Entries get no reply unless they are rejected. The reply to a bare heartbeat acknowledges them all."""
import pathlib
import sys

sys.path.append(str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft-kv/python"))
raft_kv = __import__("raft-kv")


class Variant(raft_kv.RaftKv):
    matched = (0, 0)  # term and index

    def replicate(self, peer):
        super().replicate(peer)
        self.node.rpc(peer, {"type": "append_entries", "term": self.term}, self.on_reply, 1000)

    def on_reply(self, msg):
        if msg["body"]["type"] == "append_entries_ok":
            self.from_peer(self.on_appended)(msg)

    def from_peer(self, handler):
        checked = super().from_peer(handler)

        def remember(msg):
            self.request = msg
            checked(msg)
        return remember

    def on_append_entries(self, src, body):
        if "entries" in body or body["term"] < self.term:
            super().on_append_entries(src, body)
        else:
            self.follow(src)
            self.node.reply(self.request, {"type": "append_entries_ok", "term": self.term, "success": True,
                                           "index": self.matched[1] if self.matched[0] == self.term else 0})

    def answer_append(self, src, success, index):
        if success:
            self.matched = max(self.matched, (self.term, index))
        else:
            super().answer_append(src, success, index)


raft_kv.main(Variant)
