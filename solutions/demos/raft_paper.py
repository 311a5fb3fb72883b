"""Figure 2 and no more: no pre-vote, no lease, no entry without a command; a leader that hears nobody stays one."""
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "solutions/raft/python"))
import raft


class Paper(raft.Raft):
    def uses(self, addition):
        return self.node.config.get(addition, False)

    def show_vote(self, text):
        """Only in a live run, whose config has the settings. A demo has its captions."""
        if "pre_vote" in self.node.config:
            self.node.show("vote in term", self.term, text, tone=self.term)

    def request_vote(self, msg):
        super().request_vote(msg)
        if not msg["body"]["pre_vote"] and self.vote is None and msg["body"]["term"] == self.term:
            self.show_vote(f"no: {msg['src']}'s log is old")

    def count_votes(self, pre_vote):
        if not pre_vote and not self.have_majority(self.votes):
            self.show_vote(f"{self.node.node_id}, has {len(self.votes)} of {len(self.members())}")
        super().count_votes(pre_vote)


if __name__ == "__main__":
    raft.main(Paper)
