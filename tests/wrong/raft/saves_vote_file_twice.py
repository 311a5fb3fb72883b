# test: persist-vote  a candidate saves its vote, and then the same file again with the new term
# next: between two file writes
# rule: 26
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft/python"))
import raft


class Wrong(raft.Raft):
    def campaign(self):
        self.vote = self.node.node_id
        self.save_term_and_vote()
        self.become_candidate()


raft.main(Wrong)
