# test: member-add  a snapshot records the latest configuration in the log, even an uncommitted one
# next: both when it takes a snapshot
# source: https://github.com/canonical/raft/pull/354  rule 31
# rule: 31
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft/python"))
import raft


class Wrong(raft.Raft):
    def take_snapshot(self):
        snapshot = {"index": self.applied, "term": self.term_at(self.applied), "digest": self.digest,
                    "members": self.members()}
        self.set_snapshot(snapshot, self.entries_from(self.applied + 1))


raft.main(Wrong)
