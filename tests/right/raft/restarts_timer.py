"""As slow.py, but every new term restarts the election timer, even if the vote is refused. etcd's library does that."""
from slow import paper, raft


class RestartsTimer(paper.Paper):
    def on_higher_term(self, term):
        if term > self.term:
            self.reset_election_timer()
        super().on_higher_term(term)


if __name__ == "__main__":
    raft.main(RestartsTimer)
