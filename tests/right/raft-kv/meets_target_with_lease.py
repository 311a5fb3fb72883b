"""Group commit for the writes, and a leader lease for the reads."""
from lease import Lease
from meets_target import BatchingKv, raft_kv


class BatchingLease(BatchingKv, Lease):
    pass


if __name__ == "__main__":
    raft_kv.main(BatchingLease)
