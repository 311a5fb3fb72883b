# test: persist-vote  a term is saved with a vote, but not with a refusal
# next: save its term whenever it changes
# rule: 26
import pathlib
import sys

sys.path.append(str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft/python"))
import raft  # noqa: E402


class Wrong(raft.Raft):
    forgets = False

    def request_vote(self, msg):
        self.forgets = True
        super().request_vote(msg)
        self.forgets = False

    def save_term_and_vote(self):
        if self.vote or not self.forgets:
            super().save_term_and_vote()


raft.main(Wrong)
