# test: member-remove  counts all nodes, and not the members
# next: which configuration each node uses
# rule: 35
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft/python"))
import raft


class Wrong(raft.Raft):
    def majority(self):
        return len(self.node.node_ids) // 2 + 1


raft.main(Wrong)
