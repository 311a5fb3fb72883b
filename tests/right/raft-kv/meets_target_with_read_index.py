"""Group commit for the writes, and ReadIndex for the reads."""
from meets_target import BatchingKv, raft_kv
from read_index import ReadIndex


class BatchingReadIndex(BatchingKv, ReadIndex):
    pass


if __name__ == "__main__":
    raft_kv.main(BatchingReadIndex)
