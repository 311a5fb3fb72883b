# test: once  followers execute entries without the session table
# next: record in its session table
# rule: 13, 14
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft-kv/python"))
raft_kv = __import__("raft-kv")


class Wrong(raft_kv.RaftKv):
    def apply(self, index):
        op = self.log[index - self.snapshot["index"] - 1]["op"]
        if self.role == "leader":
            super().apply(index)
        elif op:
            self.store.execute(op)


raft_kv.main(Wrong)
