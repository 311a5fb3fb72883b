# test: config-failover  the controller does not store error 22
# next: also stores errors
# rule: 8
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/shard-kv/python"))
kv = __import__("shard-kv")


class Controller(kv.Controller):
    def apply(self, op):
        reply = super().apply(op)
        if reply and reply.get("code") == 22:
            self.sessions.pop(op.get("session"), None)
        return reply


class Wrong(kv.ShardKv):
    controller_class = Controller


kv.raft_kv.main(Wrong)
