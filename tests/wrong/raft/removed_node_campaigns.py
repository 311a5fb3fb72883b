# test: storm  a former member starts elections after it has learned that its removal is committed
# next: check that it is a member
# source: https://github.com/logcabin/logcabin/pull/215  rule 42
# rule: 42
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft/python"))
import raft


class Wrong(raft.Raft):
    def may_campaign(self):
        return any(self.node.node_id in members for _, members in self.changes)


raft.main(Wrong)
