# test: member-add  the snapshot keeps the members of the first start
# next: from a snapshot
# rule: 31, 35
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft/python"))
import raft


class Wrong(raft.Raft):
    def set_snapshot(self, snapshot, log):
        first = self.node.config.get("members") or self.node.node_ids
        members = self.changes[-1][1]
        super().set_snapshot(dict(snapshot, members=first), log)
        self.changes[-1] = (self.changes[-1][0], members)


raft.main(Wrong)
