# test: snapshot-wait  a reader takes the version below a lock instead of waiting
# next: read past a lock
# rule: 12
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/spanner/python"))
import spanner


class Wrong(spanner.Transaction):
    def on_lock(self, key, lock, primary):
        self.ask_shard("read", key, lambda reply: self.on_read(key, reply), ts=lock - 1)


spanner.main(transaction=Wrong)
