# test: log-rejoin  a follower caps leader_commit at its own last entry, not at the last verified one
# next: limit its commit index to the last entry that the message verified
# source: https://github.com/eBay/NuRaft/pull/57  rule 11
# rule: 11, 13
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft/python"))
import raft


class Wrong(raft.Raft):
    def follow_commit(self, leader_commit, last_new_index):
        super().follow_commit(leader_commit, self.last_index())


raft.main(Wrong)
