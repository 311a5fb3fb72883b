# test: persist-vote  a term from the reply to request_vote is not saved
# next: save its term whenever it changes
# rule: 26
import pathlib
import sys

sys.path.append(str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft/python"))
import raft  # noqa: E402


class Wrong(raft.Raft):
    forgets = False

    def on_vote(self, votes, pre_vote, answer):
        self.forgets = True
        super().on_vote(votes, pre_vote, answer)
        self.forgets = False

    def save_term_and_vote(self):
        if self.vote or not self.forgets:
            super().save_term_and_vote()


raft.main(Wrong)
