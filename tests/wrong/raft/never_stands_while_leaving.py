# test: member-remove-leader  a node whose removal is uncommitted starts no election
# next: until that removal is committed
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft/python"))
import raft


class Wrong(raft.Raft):
    def may_campaign(self):
        return self.node.node_id in self.members()


raft.main(Wrong)
