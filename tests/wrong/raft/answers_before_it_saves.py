# test: persist-one-by-one  a follower answers an append at once, and saves the entries 5 ms later
# next: saved before a follower acknowledges them
# rule: 27, 15
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft/python"))
import raft


class Wrong(raft.Raft):
    def save_log(self, first):
        if self.role == "leader":
            super().save_log(first)
        else:
            self.node.timer("disk", 5, lambda: super(Wrong, self).save_log(0))


raft.main(Wrong)
