# test: recovery-locks  a node takes a later commit of a primary key for the outcome of an earlier lock
# next: each lock's own start_ts
# rule: 18, 19
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/spanner/python"))
import spanner

committed = {}


class Wrong(spanner.Transaction):
    def on_lock(self, key, lock, primary):
        def answered(reply):
            committed[primary] = reply["commit_ts"]
            self.resolve(key, lock, reply["commit_ts"])
        if self.node.now() - self.began < spanner.LOCK_WAIT_MS:
            super().on_lock(key, lock, primary)
        elif committed.get(primary, 0) > lock:
            self.resolve(key, lock, committed[primary])
        else:
            self.ask_shard("rollback", primary, answered, start_ts=lock)


spanner.main(transaction=Wrong)
