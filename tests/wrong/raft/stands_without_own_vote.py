# test: elect-stand  a candidate counts its own vote, and does not write it down
# next: no vote for itself
# rule: 6, 1
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft/python"))
import raft


class Wrong(raft.Raft):
    def campaign(self):
        self.term, self.role = self.term + 1, "candidate"
        self.report()
        self.ask_for_votes(pre_vote=False)

    def request_vote(self, msg):
        """As the starter has it."""
        self.node.reply(msg, {"type": "request_vote_ok", "term": self.term, "vote_granted": False})


raft.main(Wrong)
