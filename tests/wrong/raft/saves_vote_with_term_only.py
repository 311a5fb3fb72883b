# test: persist-vote  the vote is saved only if the term has changed in the same handler
# next: save its vote before replying
# rule: 26
import pathlib
import sys

sys.path.append(str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft/python"))
import raft  # noqa: E402


class Wrong(raft.Raft):
    known_term = None

    def request_vote(self, msg):
        self.known_term = self.term
        super().request_vote(msg)
        self.known_term = None

    def save_term_and_vote(self):
        if self.term != self.known_term:
            super().save_term_and_vote()


raft.main(Wrong)
