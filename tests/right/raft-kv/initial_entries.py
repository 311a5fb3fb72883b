"""Every log starts with one committed entry for each member, as in etcd."""
import pathlib
import sys

sys.path.append(str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft-kv/python"))
raft_kv = __import__("raft-kv")


class Variant(raft_kv.RaftKv):
    def on_init(self, msg):
        super().on_init(msg)
        if self.last_index() == 0:
            self.term = max(self.term, 1)
            self.log = [{"term": 1, "op": None} for _ in self.members()]
        self.set_commit(len(self.members()))


raft_kv.main(Variant)
