# test: read-leader-cut  a leader acknowledges a write if its map already has that value
# next: fail or change nothing
# rule: 10
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft-kv/python"))
raft_kv = __import__("raft-kv")


class Wrong(raft_kv.RaftKv):
    def propose(self, msg):
        body = msg["body"]
        if body["type"] == "write" and self.store.map.get(body["key"]) == body["value"]:
            self.node.reply(msg, {"type": "write_ok"})
        else:
            super().propose(msg)


raft_kv.main(Wrong)
