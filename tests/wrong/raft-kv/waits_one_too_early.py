# test: map-check  the client is remembered under the index before its entry
# next: under the index that it later applies
# rule: 3, 1
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft-kv/python"))
raft_kv = __import__("raft-kv")


class Wrong(raft_kv.RaftKv):
    def propose(self, msg):
        self.waiting[self.last_index()] = msg
        self.append(self.command(msg))


raft_kv.main(Wrong)
