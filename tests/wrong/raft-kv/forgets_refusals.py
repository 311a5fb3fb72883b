# test: once  a compare-and-set that was refused is not written down: asked again, it may be carried out
# next: store error replies in the session table
# rule: 14, 13
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft-kv/python"))
raft_kv = __import__("raft-kv")


class Store(raft_kv.Store):
    def apply(self, op):
        before = self.sessions.get(op.get("session"))
        answer = super().apply(op)
        if answer and answer["type"] == "error" and op.get("session"):
            self.sessions[op["session"]] = before or [-1, None]
        return answer


class Wrong(raft_kv.RaftKv):
    pass


raft_kv.Store = Store


raft_kv.main(Wrong)
