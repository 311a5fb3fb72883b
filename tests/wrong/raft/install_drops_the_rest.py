# test: snap-restart-follower  who takes over a snapshot drops its whole log, also what fits behind it
# next: keep the entries after the snapshot
# rule: 32
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft/python"))
import raft


class Wrong(raft.Raft):
    def adopt_snapshot(self, snapshot):
        self.log = []
        super().adopt_snapshot(snapshot)


raft.main(Wrong)
