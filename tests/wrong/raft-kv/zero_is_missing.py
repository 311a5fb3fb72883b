# test: map-check  asks whether the key is true, and not whether it is there
# next: 0 is a valid key or value
# rule: 4
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft-kv/python"))
raft_kv = __import__("raft-kv")


class Wrong(raft_kv.RaftKv):
    def on_request(self, msg):
        if not msg["body"].get("key"):
            self.node.reply_error(msg, 12, "key is missing")
        else:
            super().on_request(msg)


raft_kv.main(Wrong)
