# test: member-unknown  a restart restores only the last committed configuration
# next: latest configuration in its log, also after a restart
# source: https://github.com/camunda/camunda/pull/58304  rule 35
# rule: 35
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft/python"))
import raft


class Wrong(raft.Raft):
    def load(self):
        super().load()
        self.stored = max(self.node.load("configuration") or 0, self.snapshot["index"])
        self.changes = [change for change in self.changes if change[0] <= self.stored]

    def apply(self, index, entry):
        if "members" in entry and index > self.stored:
            self.stored = index
            self.node.save("configuration", index)
            self.changes = sorted({**dict(self.changes), index: entry["members"]}.items())
        super().apply(index, entry)


raft.main(Wrong)
