# test: elect-many  a candidate that hears the leader of its own term stays candidate
# next: become a follower when it receives append_entries
# rule: 5
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "right/raft"))
import paper


class Wrong(paper.Paper):
    def on_leader(self, msg):
        self.leader = msg["src"]
        self.heard_ms = self.node.now()
        self.reset_election_timer()


paper.raft.main(Wrong)
