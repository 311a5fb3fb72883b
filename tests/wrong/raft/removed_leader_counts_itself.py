# test: member-remove-leader  a leader that is being removed counts itself for the majority
# next: how many nodes had acknowledged entry
# rule: 41
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft/python"))
import raft


class Wrong(raft.Raft):
    def majority_match(self):
        match = [self.last_index()] + [self.followers[n].match for n in self.peers(self.members())]
        return sorted(match, reverse=True)[self.majority() - 1]


raft.main(Wrong)
