# test: snap-restart  installing a snapshot saves the term without the vote
# next: keep the vote when it saves a snapshot
# rule: 26
import pathlib
import sys

sys.path.append(str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft/python"))
import raft  # noqa: E402


class Wrong(raft.Raft):
    def adopt_snapshot(self, snapshot):
        super().adopt_snapshot(snapshot)
        self.node.save("vote", {"term": self.term, "vote": None})


raft.main(Wrong)
