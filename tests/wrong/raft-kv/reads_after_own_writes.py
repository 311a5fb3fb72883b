# test: read-leader-cut  a leader that has applied its whole log answers reads from its own map
# next: confirm its leadership with a majority
# rule: 9
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft-kv/python"))
raft_kv = __import__("raft-kv")


class Wrong(raft_kv.RaftKv):
    def read(self, msg):
        if self.applied == self.last_index():
            self.node.reply(msg, self.store.execute(msg["body"]))
        else:
            super().read(msg)


raft_kv.main(Wrong)
