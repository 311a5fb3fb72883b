# test: log-again  a leader that is elected again believes what it knew of the others last time
# next: reset match_index
# rule: 13
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft/python"))
import raft


class Wrong(raft.Raft):
    def become_leader(self):
        before = self.followers
        super().become_leader()
        for name, old in before.items():
            self.followers[name].match = min(old.match, self.last_index())


raft.main(Wrong)
