# test: persist-vote  a node with pre-vote saves only its votes for others
# next: save its vote before replying
# rule: 26
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft/python"))
import raft


class Wrong(raft.Raft):
    def save_term_and_vote(self):
        self.node.save("vote", {"term": self.term, "vote": None if self.vote == self.node.node_id else self.vote})


raft.main(Wrong)
