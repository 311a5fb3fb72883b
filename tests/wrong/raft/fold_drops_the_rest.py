# test: snap-restart-follower  a follower that folds its log drops the entries behind the snapshot, too
# next: keep the entries after the snapshot
# rule: 32
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft/python"))
import raft


class Wrong(raft.Raft):
    def take_snapshot(self):
        if self.role != "leader":
            self.drop_from(self.applied + 1)
        super().take_snapshot()


raft.main(Wrong)
