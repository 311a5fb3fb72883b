"""The node of puzzle-nuraft: a follower commits entries that it has not compared with the leader's."""
from raft_paper import Paper, raft


class CommitsUnchecked(Paper):
    def follow_commit(self, leader_commit, last_new_index):
        # Runs after each append_entries that fits the log, even an empty one.
        index = min(leader_commit, self.last_index())
        if index > self.commit:
            self.set_commit(index)


raft.main(CommitsUnchecked)
