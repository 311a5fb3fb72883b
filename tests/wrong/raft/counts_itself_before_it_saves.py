# test: persist-figure-8  a leader counts itself for entries that it writes to its disk 5 ms later
# next: saved before a follower acknowledges them
# rule: 27, 13
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft/python"))
import raft


class Wrong(raft.Raft):
    def save_log(self, first):
        if self.role == "leader":
            self.node.timer("disk", 5, lambda: super(Wrong, self).save_log(0))
        else:
            super().save_log(first)


raft.main(Wrong)
