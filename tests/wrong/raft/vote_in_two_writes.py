# test: persist-vote  saves a vote's term before its candidate, and grants a repeated request without comparing logs
# next: two file writes
# source: https://github.com/hashicorp/raft/issues/661 (rules 12 and 26)
# rule: 26
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft/python"))
import raft


class Wrong(raft.Raft):
    def save_term_and_vote(self):
        self.node.save("term", self.term)
        if self.vote:
            self.node.save("vote-term", self.term)
            self.node.save("candidate", self.vote)

    def load(self):
        super().load()
        self.term = self.node.load("term") or 0
        self.vote = self.node.load("candidate") if self.node.load("vote-term") == self.term else None

    def may_vote(self, body):
        return (body["term"], body["candidate_id"]) == (self.term, self.vote) or super().may_vote(body)


raft.main(Wrong)
