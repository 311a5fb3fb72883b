# test: handoff-crash  a snapshot's index is saved before its state, in another file
# next: restore the session table
# rule: 27
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/shard-kv/python"))
kv = __import__("shard-kv")


class Wrong(kv.ShardKv):
    def save_snapshot(self):
        super().save_snapshot()
        self.node.save("state", self.snapshot["store"])

    def on_init(self, msg):
        super().on_init(msg)
        self.store = self.new_store(self.node.load("state"))


kv.raft_kv.main(Wrong)
