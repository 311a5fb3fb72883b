# test: elect-again  takes over a higher term, and keeps its vote
# next: clear its vote when it sees a higher term
# rule: 7
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft/python"))
import raft


class Wrong(raft.Raft):
    def on_higher_term(self, term):
        if term > self.term:
            self.term, self.leader = term, None
            self.save_term_and_vote()
            self.become_follower()


raft.main(Wrong)
