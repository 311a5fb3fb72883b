"""Meets the target of "Make it fast" with group commit. Only one batch is uncommitted at a time, and the requests that
arrive meanwhile form the next one. They share one sync and one message to each follower, so batches grow with the
load, and a single client waits no longer than before."""
import pathlib
import sys

sys.path.append(str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft-kv/python"))
raft_kv = __import__("raft-kv")


class BatchingKv(raft_kv.RaftKv):
    def __init__(self, node):
        super().__init__(node)
        self.gathered = []  # requests that are not in the log yet

    def propose(self, msg):
        self.gathered.append(msg)
        self.append_batch()

    def set_commit(self, index):
        super().set_commit(index)
        self.append_batch()

    def append_batch(self):
        """Does nothing until the previous batch is committed."""
        if not self.gathered or self.commit < self.last_index():
            return
        requests, self.gathered = self.gathered, []
        for msg in requests:
            self.log.append({"term": self.term, "op": self.command(msg)})
            self.waiting[self.last_index()] = msg
            self.show(self.last_index())
        self.save_log()
        for peer in self.peers:
            self.replicate(peer)
        self.advance_commit()

    def become_follower(self):
        super().become_follower()
        requests, self.gathered = self.gathered, []
        for msg in requests:
            self.refuse(msg)  # it was never logged, so a definite error is true (rule 15)


if __name__ == "__main__":
    raft_kv.main(BatchingKv)
