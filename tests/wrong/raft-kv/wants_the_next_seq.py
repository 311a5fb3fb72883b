# test: once  carries out seq n + 1 only after seq n; but a request that was refused, and given up, leaves a gap
# next: get applied, and does the reply go to the right client
# rule: 3
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft-kv/python"))
raft_kv = __import__("raft-kv")


class Store(raft_kv.Store):
    def apply(self, op):
        session, seq = op.get("session"), op.get("seq")
        if session is not None and seq > self.sessions.get(session, [0])[0] + 1:
            return None
        return super().apply(op)


raft_kv.Store = Store
raft_kv.main()
