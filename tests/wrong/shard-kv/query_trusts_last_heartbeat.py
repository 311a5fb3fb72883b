# test: config-failover  the leader answers a query from its own list if a majority has replied since its last heartbeat
# next: go through the controller's log
# rule: 7
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/shard-kv/python"))
kv = __import__("shard-kv")


class Wrong(kv.ShardKv):
    def heartbeat(self):
        self.heard = {self.node.node_id}
        super().heartbeat()

    def on_appended(self, src, body):
        if self.role == "leader" and body["term"] == self.term:
            self.heard.add(src)
        super().on_appended(src, body)

    def propose(self, msg):
        body = msg["body"]
        if body["type"] == "query" and len(self.heard) >= self.majority() and self.applied == self.last_index():
            self.node.reply(msg, self.store.query(body.get("number", len(self.store.configs) - 1)))
        else:
            super().propose(msg)


kv.raft_kv.main(Wrong)
