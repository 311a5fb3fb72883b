# test: elect-one  a leader has an election time-out like everybody
# next: stop its election timer when it wins
# rule: 9
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft/python"))
import raft


class Wrong(raft.Raft):
    def campaign(self):
        self.become_candidate()   # no pre-vote, as in the paper

    def on_election_timeout(self):
        self.reset_election_timer()
        if self.may_campaign():
            self.become_candidate()

    def become_leader(self):
        super().become_leader()
        self.reset_election_timer()


raft.main(Wrong)
