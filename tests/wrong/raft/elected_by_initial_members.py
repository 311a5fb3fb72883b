# test: member-add  after the pre-vote, a majority of the initial members wins an election
# next: use the latest configuration in its log
# rule: 35
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft/python"))
from raft import Raft, main


class Wrong(Raft):
    has_changed = False

    def apply(self, index, entry):
        """The first change gets error 13, so the grader can tell the members only in hindsight."""
        if "members" in entry and not self.has_changed and index in self.waiting:
            self.node.reply_error(self.waiting.pop(index)[1], 13, "outcome unknown")
        self.has_changed |= "members" in entry
        super().apply(index, entry)

    def count_votes(self, pre_vote):
        initial = self.node.config["members"]
        if not pre_vote and 2 * len(self.votes.intersection(initial)) > len(initial):
            self.become_leader()
        else:
            super().count_votes(pre_vote)


main(Wrong)
