# test: recovery-locks  a reader remembers outcomes by the primary key alone
# next: own primary and start_ts
# rule: 18, 19
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/spanner/python"))
import spanner


class Wrong(spanner.Transaction):
    outcomes = {}

    def on_lock(self, key, lock, primary):
        def answered(reply):
            self.resolve(key, lock, self.outcomes.setdefault((self.start_ts, primary), reply["commit_ts"]))
        if self.node.now() - self.began < spanner.LOCK_WAIT_MS:
            super().on_lock(key, lock, primary)
        else:
            self.ask_shard("rollback", primary, answered, start_ts=lock)


spanner.main(transaction=Wrong)
