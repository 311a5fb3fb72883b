# test: elect-one  gives its vote, and neither reports it nor writes it down
# next: record and report its vote
# rule: 1
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft/python"))
import raft


class Wrong(raft.Raft):
    def grant_vote(self, candidate):
        self.reset_election_timer()


raft.main(Wrong)
