# test: snap-install  entries behind the leader's snapshot are kept, though the log had another one at its end
# next: discard all entries after the conflict
# rule: 17, 11
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft/python"))
import raft


class Wrong(raft.Raft):
    def set_snapshot(self, snapshot, log):
        super().set_snapshot(snapshot, self.entries_from(snapshot["index"] + 1))


raft.main(Wrong)
