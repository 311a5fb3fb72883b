# test: elect-many  every answer to request_vote counts as a vote
# next: only granted votes from the current term
# rule: 2
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft/python"))
import raft


class Wrong(raft.Raft):
    def campaign(self):
        self.become_candidate()

    def on_vote(self, votes, pre_vote, answer):
        answer["body"]["vote_granted"] = True
        super().on_vote(votes, pre_vote, answer)


raft.main(Wrong)
