# test: map-basic  a key also matches a longer one that begins with its digits
# next: same first digits
# rule: 1, 2
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft-kv/python"))
raft_kv = __import__("raft-kv")


class ByPrefix(raft_kv.Store):
    def execute(self, op):
        key = next((key for key in self.map if str(key).startswith(str(op["key"]))), op["key"])
        return super().execute(dict(op, key=key))


raft_kv.Store = ByPrefix
raft_kv.main()
