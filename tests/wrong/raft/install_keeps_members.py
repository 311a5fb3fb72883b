# test: member-add  a follower keeps its old members when it installs a snapshot
# next: from a snapshot
# rule: 35, 31
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft/python"))
import raft


class Wrong(raft.Raft):
    def adopt_snapshot(self, snapshot):
        members = self.members()
        super().adopt_snapshot(snapshot)
        if self.node.node_id in members:
            self.changes = [(snapshot["index"], members)] + self.changes[1:]


raft.main(Wrong)
