# test: elect-one  the vote is forgotten with each append_entries of a leader, as the election is over
# next: Only a higher term may clear the vote
# rule: 3
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft/python"))
import raft


class Wrong(raft.Raft):
    def on_leader(self, msg):
        self.vote = None
        self.save_term_and_vote()
        super().on_leader(msg)


raft.main(Wrong)
