"""A reader resolves a lock with a request of its own to the primary, as TiKV's CheckTxnStatus does."""
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/spanner/python"))
from spanner import LOCK_WAIT_MS, Shard, Transaction, main


class StatusShard(Shard):
    def __init__(self, node):
        super().__init__(node)
        self.serve("check_status", "key:int start_ts:int", self.rollback)


class StatusTransaction(Transaction):
    def on_lock(self, key, lock, primary):
        if self.node.now() - self.began < LOCK_WAIT_MS:
            super().on_lock(key, lock, primary)
        else:
            self.ask_shard("check_status", primary, lambda reply: self.resolve(key, lock, reply["commit_ts"]),
                           start_ts=lock)


main(shard=StatusShard, transaction=StatusTransaction)
