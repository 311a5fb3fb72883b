# test: elect-one  the answers to a pre-vote count as votes
# next: only granted votes from the current term
# rule: 2
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft/python"))
import raft


class Wrong(raft.Raft):
    def become_candidate(self):
        votes = self.votes
        super().become_candidate()
        if self.role == "candidate":
            self.votes |= votes
            self.count_votes(False)


raft.main(Wrong)
