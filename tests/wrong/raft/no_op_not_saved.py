# test: persist-all  a leader saves its no-op only with the next entry
# next: Does it save every entry
# rule: 27
import pathlib
import sys

sys.path.append(str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft/python"))
import raft  # noqa: E402


class Wrong(raft.Raft):
    def save_log(self, first):
        if not (first and self.role == "leader" and self.log[-1] == {"term": self.term, "command": None}):
            super().save_log(first)


raft.main(Wrong)
