# test: ack-redeliver  a late ack gets error 20, and the message stays
# next: even if it comes late
# rule: 11
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/queue/python"))
from broker import Broker, is_valid, main  # noqa: E402


class Wrong(Broker):
    def is_late_ack(self, body):
        if body["type"] != "ack" or not is_valid(body) or body["name"] not in self.subscriptions:
            return False
        _, message = self.find(body)
        return message is not None and "consumer" not in message

    def on_request(self, msg):
        if self.is_late_ack(msg["body"]):
            self.node.reply_error(msg, 20, "not in flight")
        else:
            super().on_request(msg)


main(Wrong)
