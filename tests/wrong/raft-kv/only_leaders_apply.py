# test: read-leader-cut  a follower has nobody to answer, and so carries nothing out
# next: Do followers apply committed entries
# rule: 1, 9
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft-kv/python"))
raft_kv = __import__("raft-kv")


class Wrong(raft_kv.RaftKv):
    def apply(self, index):
        if self.role == "leader":
            super().apply(index)


raft_kv.main(Wrong)
