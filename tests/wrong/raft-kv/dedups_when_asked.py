# test: once  all know the sessions, and look there when a request comes, not when its entry is applied
# next: check for duplicates when it applies an entry
# rule: 13, 14
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft-kv/python"))
raft_kv = __import__("raft-kv")


class Store(raft_kv.Store):
    def apply(self, op):
        answer = self.execute(op)
        self.sessions[op.get("session")] = [op.get("seq"), answer]
        return answer


class Wrong(raft_kv.RaftKv):
    def propose(self, msg):
        session, seq = msg["body"].get("session"), msg["body"].get("seq")
        last, answer = self.store.sessions.get(session, [-1, None])
        if session is None or seq > last:
            super().propose(msg)
        elif seq == last:
            self.node.reply(msg, answer)


raft_kv.Store = Store


raft_kv.main(Wrong)
