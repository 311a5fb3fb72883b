# test: once  a session that was quiet for 100 ms is forgotten, and each node looks at its own clock
# next: record in its session table
# rule: 13, 14
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft-kv/python"))
raft_kv = __import__("raft-kv")


class Expiring(raft_kv.Store):
    used = {}

    def apply(self, op):
        now = self.clock()
        for session in [s for s in self.sessions if now - self.used.get(s, now) > 100]:
            del self.sessions[session]
        self.used[op.get("session")] = now
        return super().apply(op)


class Wrong(raft_kv.RaftKv):
    def __init__(self, node):
        Expiring.clock = lambda store: node.now()
        super().__init__(node)


raft_kv.Store = Expiring
raft_kv.main(Wrong)
