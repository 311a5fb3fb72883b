# test: once  a write that changes nothing stays out of the session table
# next: even if it changes nothing
# rule: 13
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft-kv/python"))
raft_kv = __import__("raft-kv")


class Skipping(raft_kv.Store):
    def apply(self, op):
        if op["type"] == "write" and self.map.get(op["key"]) == op["value"]:
            return {"type": "write_ok"}
        return super().apply(op)


raft_kv.Store = Skipping
raft_kv.main()
