# test: persist-vote  a node with pre-vote does not save its vote
# next: save its vote before replying
# rule: 26
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft/python"))
import raft


class Wrong(raft.Raft):
    def save_term_and_vote(self):
        self.node.save("vote", {"term": self.term, "vote": None})


raft.main(Wrong)
