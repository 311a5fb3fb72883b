# test: read-crash  a new leader begins with no entry of its own, and answers reads from its map: that is behind its log
# next: its own term before serving reads
# rule: 9
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft-kv/python"))
raft_kv = __import__("raft-kv")


class Wrong(raft_kv.RaftKv):
    def append(self, op):
        if op:
            super().append(op)

    def read(self, msg):
        if self.term_at(self.commit) == self.term:
            super().read(msg)
        else:
            self.node.reply(msg, self.store.execute(msg["body"]))


raft_kv.main(Wrong)
