"""The node of puzzle-hazelcast: a leader that steps down clears its vote, although its term stays the same."""
from raft_long_timeouts import LongTimeouts, raft


class ClearsItsVote(LongTimeouts):
    def on_heartbeat(self):
        if self.role == "leader" and self.has_lost_majority():
            self.vote = None
            self.become_follower()
        else:
            super().on_heartbeat()

    def report(self):
        """It reports the last vote that it gave in this term, so a rule breaks only when it gives another."""
        vote = self.vote
        if not vote and self.reported and self.reported["term"] == self.term:
            self.vote = self.reported["vote"]
        super().report()
        self.vote = vote


raft.main(ClearsItsVote)
