"""The node of puzzle-etcd: a new leader serves reads before it knows what is committed."""
from raft_kv_read_index import ReadIndex, raft_kv


class ReadsEarly(ReadIndex):
    def read(self, msg):
        # The map has every entry up to this leader's commit index.
        self.answer_once_a_majority_confirms(msg)


raft_kv.main(ReadsEarly)
