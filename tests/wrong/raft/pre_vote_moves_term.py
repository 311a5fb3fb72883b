# test: elect-one  takes over the term of a pre-vote
# next: adopt the term of a pre-vote request
# rule: 7, 9
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft/python"))
import raft


class Wrong(raft.Raft):
    def would_vote(self, body):
        self.on_higher_term(body["term"] - 1)
        granted = super().would_vote(body)
        if granted:
            self.on_higher_term(body["term"])
        return granted


raft.main(Wrong)
