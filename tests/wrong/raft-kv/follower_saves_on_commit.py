# test: read-crash  a follower saves entries only when it learns that they are committed
# next: before a follower acknowledges
# rule: 11
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft-kv/python"))
raft_kv = __import__("raft-kv")


class Wrong(raft_kv.RaftKv):
    def save_log(self):
        if self.role == "leader":
            super().save_log()

    def set_commit(self, index):
        if index > self.commit:
            self.node.save("log", {"after": self.snapshot["index"], "log": self.log[:index - self.snapshot["index"]]
                                   if self.role != "leader" else self.log})
        super().set_commit(index)


raft_kv.main(Wrong)
