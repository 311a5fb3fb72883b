# test: elect-again  a vote that comes late counts in the election of now, whichever it was given for; there is no pre-vote
# next: only granted votes from the current term
# rule: 2
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "right/raft"))
import paper


class Wrong(paper.Paper):
    def is_present_election(self, votes):
        return self.role == "candidate"


paper.raft.main(Wrong)
