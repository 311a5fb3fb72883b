# test: elect-no-quorum  a leader that loses its majority clears its vote in the same term
# next: Only a higher term may clear the vote
# source: https://github.com/hazelcast/hazelcast/pull/16643  rule 3
# rule: 3
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft/python"))
import raft


class Wrong(raft.Raft):
    def on_heartbeat(self):
        if self.role == "leader" and self.has_lost_majority():
            self.vote = None
            self.save_term_and_vote()
        super().on_heartbeat()


raft.main(Wrong)
