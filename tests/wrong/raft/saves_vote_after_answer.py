# test: persist-vote  a vote is answered first, and saved 5 ms later
# next: save its vote before replying
# rule: 26
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft/python"))
import raft


class Wrong(raft.Raft):
    def campaign(self):
        self.become_candidate()   # no pre-vote, as in the paper

    def grant_vote(self, candidate):
        self.vote = candidate
        self.node.timer("disk", 5, self.save_term_and_vote)
        self.reset_election_timer()
        self.report()


raft.main(Wrong)
