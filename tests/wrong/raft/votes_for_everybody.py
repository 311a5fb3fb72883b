# test: elect-many  votes for everybody who asks, and reports only the first vote
# next: whether it has already voted
# rule: 3
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft/python"))
import raft


class Wrong(raft.Raft):
    def campaign(self):
        self.become_candidate()

    def may_vote(self, body):
        return body["term"] == self.term and self.is_up_to_date(body)

    def grant_vote(self, candidate):
        if self.vote is None:
            super().grant_vote(candidate)


raft.main(Wrong)
