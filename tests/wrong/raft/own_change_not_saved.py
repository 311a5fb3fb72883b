# test: member-unknown  a leader saves a change of members only with the next entry
# next: even after a restart
# rule: 35
import pathlib
import sys

sys.path.append(str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft/python"))
import raft  # noqa: E402


class Wrong(raft.Raft):
    def save_log(self, first):
        if not (first and self.role == "leader" and "members" in self.log[-1]):
            super().save_log(first)


raft.main(Wrong)
