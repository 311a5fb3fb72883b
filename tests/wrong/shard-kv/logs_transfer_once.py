# test: handoff-crash  a leader never logs a transfer again, even if its entry was overwritten
# next: its first entry was overwritten
# rule: 22, 27
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/shard-kv/python"))
kv = __import__("shard-kv")


class Wrong(kv.ShardKv):
    logged = ()

    def is_pending(self, op):
        if op["type"] != "install_shard" or op["number"] != self.store.config["number"]:
            return super().is_pending(op)
        if op in self.logged:
            return self.store.state(op["shard"]) == "arriving" or super().is_pending(op)
        self.logged += (op,)
        return False


kv.raft_kv.main(Wrong)
