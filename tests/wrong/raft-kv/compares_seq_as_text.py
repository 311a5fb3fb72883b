# test: map-five  seq is kept as a text, and "10" comes before "9"
# next: get applied, and does the reply go to the right client
# rule: 3
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft-kv/python"))
raft_kv = __import__("raft-kv")


class Store(raft_kv.Store):
    def apply(self, op):
        if op.get("session") is not None:
            self.sessions.setdefault(op["session"], ["", None])
            op = {**op, "seq": str(op["seq"])}
        return super().apply(op)


raft_kv.Store = Store
raft_kv.main()
