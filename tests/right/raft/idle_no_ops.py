# part: log
"""A leader appends a no-op whenever its log has not grown for 400 ms."""
import pathlib
import sys

sys.path.append(str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft/python"))
import raft  # noqa: E402


class Variant(raft.Raft):
    def append(self, entry):
        self.node.timer("idle", 400, self.on_idle)
        super().append(entry)

    def on_idle(self):
        if self.role == "leader":
            self.append({"term": self.term, "command": None})


raft.main(Variant)
