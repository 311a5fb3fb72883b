"""The node of the stale-read demo. It has the bug of tests/wrong/raft-kv/reads_locally.py, and draws its state."""
from raft_kv import DrawnRaftKv, raft_kv


class ReadsLocally(DrawnRaftKv):
    def read(self, msg):
        self.node.reply(msg, self.store.execute(msg["body"]))


raft_kv.main(ReadsLocally)
