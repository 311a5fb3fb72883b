# test: snap-sessions  a snapshot turns each stored error into error 20
# next: the code of an error
# rule: 18, 14
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft-kv/python"))
raft_kv = __import__("raft-kv")


class Store(raft_kv.Store):
    def save(self):
        sessions = {name: [seq, dict(reply, code=20) if "code" in reply else reply]
                    for name, (seq, reply) in self.sessions.items()}
        return dict(super().save(), sessions=sessions)


class Wrong(raft_kv.RaftKv):
    def new_store(self, saved):
        return Store(saved)


raft_kv.main(Wrong)
