# test: durable-changes  unsubscribe gets error 20 if the subscription does not exist
# next: why does the node give that reply
# rule: 8
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/queue/python"))
import broker as reference


class Wrong(reference.Broker):
    def on_request(self, msg):
        body = msg["body"]
        if body["type"] == "unsubscribe" and reference.is_valid(body) and body["name"] not in self.subscriptions:
            self.node.reply_error(msg, 20, "no such subscription")
        else:
            super().on_request(msg)


reference.main(Wrong)
