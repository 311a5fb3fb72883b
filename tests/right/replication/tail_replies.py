# part: chain  the tail replies to the clients, as in the paper
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/replication/python"))
import replication


class Chain(replication.Chain):
    def on_init(self, msg):
        self.node.on("query", lambda query: self.on_read(query["body"]["request"]))
        super().on_init(msg)

    def forward_read(self, msg):
        self.node.send(self.chain[-1], {"type": "query", "request": msg})

    def on_write(self, msg):
        if self.is_valid(msg, "key", "value") and self.check_leader(msg):
            body = msg["body"]
            self.append([body["key"], body["value"], msg["src"], body.get("msg_id")])

    def extend_log(self, entries):
        super().extend_log(entries)
        for _, _, client, msg_id in [] if self.successors else entries:
            self.node.send(client, {"type": "write_ok", "in_reply_to": msg_id})


replication.main(chain=Chain)
