# test: read-leader-cut  ReadIndex: a read starts a new round, but waits for the one before it
# next: confirm its leadership with a majority
# rule: 9
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "right/raft-kv"))
from read_index import ReadIndex, raft_kv

QUORUM_HEARTBEATS = 6


class RoundPerHeartbeat(ReadIndex):
    """Correct. Its leader steps down without a majority, so a partition alone cannot expose a mistake in its reads."""

    def become_leader(self):
        self.acked, self.unanswered = dict.fromkeys(self.peers, 0), 0
        super().become_leader()

    def confirmed_round(self):
        return sorted([self.round, *self.acked.values()])[-self.majority()]

    def start_round(self):
        self.round += 1
        self.ask_all(self.round)

    def heartbeat(self):
        self.unanswered += 1
        if self.unanswered > QUORUM_HEARTBEATS:
            self.become_follower()
        else:
            raft_kv.RaftKv.heartbeat(self)
            self.start_round()

    def round_for_read(self):
        return self.round + 1

    def read(self, msg):
        if not self.knows_what_is_committed():
            self.propose(msg)
            return
        self.reads.append((self.round_for_read(), msg))
        self.start_round()
        self.serve_reads()

    def on_confirmed(self, src, body):
        if self.role == "leader" and body["term"] == self.term:
            before = self.confirmed_round()
            self.acked[src] = max(self.acked[src], body["round"])
            if self.confirmed_round() > before:
                self.unanswered = 0
            self.serve_reads()

    def serve_reads(self):
        while self.reads and self.reads[0][0] <= self.confirmed_round():
            self.answer_read(self.reads.pop(0)[1])


class Wrong(RoundPerHeartbeat):
    def round_for_read(self):
        return self.round


if __name__ == "__main__":
    raft_kv.main(Wrong)
