# test: snap-sessions  the table holds the last 64 sessions
# next: keep every session forever
# rule: 13, 14
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft-kv/python"))
raft_kv = __import__("raft-kv")


class Bounded(raft_kv.Store):
    def apply(self, op):
        answer = super().apply(op)
        while len(self.sessions) > 64:
            del self.sessions[next(iter(self.sessions))]
        return answer


raft_kv.Store = Bounded
raft_kv.main()
