# part: log
"""A follower stores at most 16 entries of a message, and replies with how many."""
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft/python"))
from raft import Raft, main


class Counting(Raft):
    def append_entries(self, msg):
        body = msg["body"]
        self.on_higher_term(body["term"])
        reply = {"type": "append_entries_ok", "term": self.term, "success": False}
        if body["term"] == self.term:
            self.on_leader(msg)
            prev, entries = body["prev_log_index"], body["entries"][:16]
            if self.accepts(prev, body["prev_log_term"]):
                self.truncate_and_append(prev, entries)
                self.follow_commit(body["leader_commit"], prev + len(entries))
                reply.update(success=True, stored=len(entries))
            else:
                reply.update(self.conflict(prev))
        self.node.reply(msg, reply)

    def on_append_answer(self, peer, number, prev, last, body):
        super().on_append_answer(peer, number, prev, prev + body.get("stored", 0), body)


main(Counting)
