# test: member-one-at-a-time  a snapshot gets the last members of the log, which may not be committed
# next: configuration as of its last included entry
# rule: 31
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft/python"))
import raft


class Wrong(raft.Raft):
    def take_snapshot(self):
        self.set_snapshot({"index": self.applied, "term": self.term_at(self.applied), "digest": self.digest,
                           "members": self.members()}, self.entries_from(self.applied + 1))


raft.main(Wrong)
