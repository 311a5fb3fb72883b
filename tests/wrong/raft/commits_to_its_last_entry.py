# test: log-backup  commits as far as leader_commit says, whether that message has shown its entries or not
# next: limit its commit index to the last entry that the message verified
# rule: 11, 13
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft/python"))
import raft


class Wrong(raft.Raft):
    def follow_commit(self, leader_commit, last_new_index):
        super().follow_commit(leader_commit, self.last_index())


raft.main(Wrong)
