# test: snap-restart-follower  after a restart, a compacted previous entry counts as a conflict
# next: truncate its log even when no entry conflicts
# source: https://github.com/databendlabs/openraft/issues/511  rule 32
# rule: 32, 15
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft/python"))
import raft


class Wrong(raft.Raft):
    knows_commit = False

    def follow_commit(self, leader_commit, last_new_index):
        self.knows_commit = True
        super().follow_commit(leader_commit, last_new_index)

    def set_commit(self, index):
        self.knows_commit = True
        super().set_commit(index)

    def adopt_snapshot(self, snapshot):
        self.knows_commit = True
        super().adopt_snapshot(snapshot)

    def accepts(self, prev_index, prev_term):
        is_compacted = 0 < prev_index < self.snapshot["index"]
        return (self.knows_commit or not is_compacted) and super().accepts(prev_index, prev_term)

    def conflict(self, prev_index):
        if prev_index >= self.snapshot["index"]:
            return super().conflict(prev_index)
        self.set_snapshot(self.snapshot, [])
        self.report()
        return {"conflict_index": prev_index, "conflict_term": None}


raft.main(Wrong)
