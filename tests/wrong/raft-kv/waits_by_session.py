# test: read-leader-cut  a waiting client is matched with its entry by session and seq, which may both be missing
# next: the one this client submitted
# rule: 10
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft-kv/python"))
raft_kv = __import__("raft-kv")


class Wrong(raft_kv.RaftKv):
    def give_up_waiting(self):
        pass

    def apply(self, index):
        op = self.log[index - self.snapshot["index"] - 1]["op"] or {}
        msg = self.waiting.get(index)
        if msg and any(msg["body"].get(name) != op.get(name) for name in ("session", "seq")):
            del self.waiting[index]
        super().apply(index)


raft_kv.main(Wrong)
