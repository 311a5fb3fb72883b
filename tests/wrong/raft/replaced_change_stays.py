# test: member-one-at-a-time  a change of the members that is replaced in the log is not taken back
# next: undone if its entry is overwritten
# rule: 35
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft/python"))
import raft


class Wrong(raft.Raft):
    def drop_from(self, index):
        changes = list(self.changes)
        super().drop_from(index)
        self.changes = changes


raft.main(Wrong)
