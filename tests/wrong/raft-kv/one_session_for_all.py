# test: map-basic  requests without a session share one
# next: without a session
# rule: 16
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft-kv/python"))
raft_kv = __import__("raft-kv")


class Wrong(raft_kv.RaftKv):
    def command(self, msg):
        return {"session": "", "seq": 0, **super().command(msg)}


raft_kv.main(Wrong)
