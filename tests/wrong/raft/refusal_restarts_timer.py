# test: log-behind  each node has its own fixed timeout, and restarts it even when it refuses a vote
# next: when it refuses a vote
# rule: 7
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/demos"))
from raft_paper import Paper, raft


class Wrong(Paper):
    def election_timeout(self):
        return 150 + 40 * self.node.node_ids.index(self.node.node_id)

    def request_vote(self, msg):
        super().request_vote(msg)
        self.reset_election_timer()


raft.main(Wrong)
