# test: member-remove-leader  a leader that is being removed counts its own log, though it is no member any more
# next: how many nodes had acknowledged entry
# rule: 41, 13
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft/python"))
import raft


class Wrong(raft.Raft):
    def majority_match(self):
        others = [self.followers[n].match for n in self.members() if n != self.node.node_id]
        return sorted(others + [self.last_index()], reverse=True)[self.majority() - 1]


raft.main(Wrong)
