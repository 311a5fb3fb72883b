# test: persist-vote  writes its vote, then its term, in two files
# next: between two file writes
# rule: 26
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft/python"))
import raft


class Wrong(raft.Raft):
    def save_term_and_vote(self):
        self.node.save("voted", self.vote)
        self.node.save("term", self.term)

    def load(self):
        super().load()
        self.term, self.vote = self.node.load("term") or 0, self.node.load("voted")


raft.main(Wrong)
