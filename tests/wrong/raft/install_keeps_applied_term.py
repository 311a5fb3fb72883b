# test: snap-install-lossy-crash  after installing a snapshot, a node sends its state with an older term
# next: index, term and digest must all describe the same entry
# source: https://github.com/tikv/tikv/pull/10476  rule 31
# rule: 31
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft/python"))
import raft


class Wrong(raft.Raft):
    def load(self):
        super().load()
        self.applied_term = self.snapshot["term"]

    def apply(self, index, entry):
        self.applied_term = entry["term"]
        super().apply(index, entry)

    def send_snapshot(self, peer):
        saved = self.snapshot
        self.snapshot = {"index": self.applied, "term": self.applied_term, "digest": self.digest,
                         "members": self.committed_members()}
        super().send_snapshot(peer)
        self.snapshot = saved


raft.main(Wrong)
