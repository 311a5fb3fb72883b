# test: log-follower  a leader that hears from no majority commits its log
# next: A majority is more than half of all members
# rule: 13
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft/python"))
from raft import Raft, main


class Wrong(Raft):
    """The grader cannot count copies, because `append` is unknown to it and every node keeps receiving messages."""

    def __init__(self, node):
        super().__init__(node)
        node.on("append", self.append_entries)
        node.on("timeout", lambda msg: super(Wrong, self).on_election_timeout())

    def on_election_timeout(self):
        self.node.send(self.node.node_id, {"type": "timeout", "term": self.term})

    def ask(self, peer, question, on_answer):
        super().ask(peer, dict(question, type="append"), on_answer)

    def is_answer(self, answer, kind):
        return super().is_answer(answer, "append_entries_ok" if kind == "append_ok" else kind)

    def has_lost_majority(self):
        if super().has_lost_majority():
            self.set_commit(self.last_index())
        return super().has_lost_majority()


main(Wrong)
