# test: snap-bounded  only a leader takes snapshots
# next: delete applied entries from disk
# rule: 17
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft-kv/python"))
raft_kv = __import__("raft-kv")


class Wrong(raft_kv.RaftKv):
    def fold(self):
        if self.role == "leader":
            super().fold()


raft_kv.main(Wrong)
