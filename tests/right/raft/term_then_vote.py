# part: persist-vote
"""Term and vote in two files, the term first. A crash between them leaves the old vote in the new term, of which nobody
has heard yet: one vote is wasted, and none is given twice."""
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft/python"))
import raft


class TermThenVote(raft.Raft):
    def save_term_and_vote(self):
        self.node.save("term", self.term)
        self.node.save("voted", self.vote)

    def load(self):
        super().load()
        self.term, self.vote = self.node.load("term") or 0, self.node.load("voted")


if __name__ == "__main__":
    raft.main(TermThenVote)
