# test: storm  the table holds the last eight sessions, so that it does not grow
# next: -
# rule: 13
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft-kv/python"))
raft_kv = __import__("raft-kv")


class Small(raft_kv.Store):
    def apply(self, op):
        answer = super().apply(op)
        session = op.get("session")
        if session in self.sessions:
            self.sessions[session] = self.sessions.pop(session)
        while len(self.sessions) > 8:
            del self.sessions[next(iter(self.sessions))]
        return answer


raft_kv.Store = Small
raft_kv.main()
