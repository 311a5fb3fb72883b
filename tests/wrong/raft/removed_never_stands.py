# test: member-remove-leader  starts no election once its removal is in its log, although that is uncommitted
# next: while its removal is uncommitted
# source: https://github.com/databendlabs/openraft/issues/2091 (rule 7)
# rule: 42, 7
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft/python"))
import raft


class Wrong(raft.Raft):
    def may_campaign(self):
        return self.node.node_id in self.members()


raft.main(Wrong)
