"""The node of puzzle-nebula: a deposed leader says that the requests in its log have failed."""
from raft_kv_local_reads import DrawnRequests, raft_kv


class ReportsFailure(DrawnRequests):
    def give_up_waiting(self):
        # This node has stepped down. Error 11 means that nothing happened.
        while self.waiting:
            _, request = self.waiting.popitem()
            self.node.reply_error(request, 11, "the leader changed")


raft_kv.main(ReportsFailure)
