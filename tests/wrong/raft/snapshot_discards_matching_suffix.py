# test: snap-restart-follower  installing a snapshot discards the later entries of a log that matches it
# next: keep the entries after the snapshot
# source: https://github.com/etcd-io/etcd/pull/1763  rule 32
# rule: 32
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft/python"))
import raft


class Wrong(raft.Raft):
    def adopt_snapshot(self, snapshot):
        if snapshot["index"] < self.last_index():
            self.drop_from(snapshot["index"] + 1)
        super().adopt_snapshot(snapshot)


raft.main(Wrong)
