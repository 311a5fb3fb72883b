"""The correct node of puzzle-hazelcast: the paper's Raft, whose leader steps down when it hears from no majority. Its
election timeouts are so long that the player decides who runs."""
from raft_paper import Paper, raft

ELECTION_MS = 3_600_000


class LongTimeouts(Paper):
    def uses(self, addition):
        return addition == "check_quorum"

    def election_timeout(self):
        return ELECTION_MS + super().election_timeout()


if __name__ == "__main__":
    raft.main(LongTimeouts)
