# test: storm  its authenticated links assume that no sender uses a sequence number twice; only twins do that
# next: which input was the node handling
# rule: 2, 6
import hashlib
import hmac
import json
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/generals/python"))
from generals import General


class Wrong(General):
    def __init__(self):
        super().__init__()
        self.sent, self.received = 0, {}
        self.send_plain, self.node.send = self.node.send, self.send

    def mac(self, sender, receiver, body):
        text = receiver + json.dumps({key: value for key, value in body.items() if key != "mac"}, sort_keys=True)
        return hmac.new(self.node.config["keys"][sender].encode(), text.encode(), hashlib.sha256).hexdigest()

    def send(self, name, body):
        if name in self.node.node_ids:
            self.sent += 1
            body = {**body, "sequence": self.sent}
            body["mac"] = self.mac(self.node.node_id, name, body)
        self.send_plain(name, body)

    def on_order(self, msg):
        sender, body = msg["src"], msg["body"]
        if sender in self.node.node_ids and body.get("mac") == self.mac(sender, self.node.node_id, body):
            if self.received.setdefault((sender, body["sequence"]), body) != body:
                sys.exit(f"{sender} used sequence number {body['sequence']} twice")
        super().on_order(msg)


Wrong().node.run()
