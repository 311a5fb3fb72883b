# test: log-rejoin  where a refusal says to go on, the leader believes that the logs agree
# next: must not change match_index
# rule: 13
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft/python"))
import raft


class Wrong(raft.Raft):
    def send_entries(self, peer, entries):
        """Right by itself: next_index moves on with what is sent, and a heartbeat brings what has waited."""
        entries = self.batch(self.followers[peer].next)
        super().send_entries(peer, entries)
        self.followers[peer].next += len(entries)

    def on_append_answer(self, peer, number, prev, last, body):
        if not body["success"]:
            self.followers[peer].next = prev + 1
            self.followers[peer].match = body["conflict_index"] - 1
        super().on_append_answer(peer, number, prev, last, body)
        self.advance_commit()


raft.main(Wrong)
