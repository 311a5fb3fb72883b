# test: read-progress  a leader counts acknowledgements from its earlier term
# next: successes from its current term
# rule: 10, 7
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft-kv/python"))
raft_kv = __import__("raft-kv")


class Wrong(raft_kv.RaftKv):
    def on_appended(self, src, body):
        super().on_appended(src, dict(body, term=self.term) if body["success"] else body)


raft_kv.main(Wrong)
