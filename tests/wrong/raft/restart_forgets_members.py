# test: member-add  after a restart the members are those of the first start, until the next change
# next: after a restart
# rule: 35
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft/python"))
import raft


class Wrong(raft.Raft):
    def load(self):
        super().load()
        self.changes = self.changes[:1]


raft.main(Wrong)
