# test: storm  it gossips in its own format, and trusts the votes in it; only mutated messages show it
# next: verify every signature
# rule: 24
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/tendermint/python"))
from tendermint import Validator, main


class Wrong(Validator):
    def __init__(self, node):
        super().__init__(node)
        self.in_gossip = False
        self.send_plain, node.send = node.send, self.send

    def send(self, name, body):
        if body["type"] == "gossip":
            body = {**body, "messages": {str(i): message for i, message in enumerate(body["messages"])}}
        self.send_plain(name, body)

    def on_gossip(self, msg):
        messages = msg["body"].get("messages")
        if isinstance(messages, dict):
            self.in_gossip = True
            super().on_gossip({**msg, "body": {**msg["body"], "messages": list(messages.values())}})
            self.in_gossip = False

    def is_authentic(self, body):
        return (self.in_gossip and body["type"] != "proposal") or super().is_authentic(body)


main(Wrong)
