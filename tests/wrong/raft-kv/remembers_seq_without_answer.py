# test: once  keeps the highest seq of a session, and not its answer: who asks again hears that all is well
# next: store error replies in the session table
# rule: 14
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft-kv/python"))
raft_kv = __import__("raft-kv")


class Store(raft_kv.Store):
    def apply(self, op):
        known = self.sessions.get(op.get("session"), [-1])[0] == op.get("seq")
        if known and op["type"] != "read":
            return {"type": op["type"] + "_ok"}
        return self.execute(op) if known else super().apply(op)


raft_kv.Store = Store
raft_kv.main()
