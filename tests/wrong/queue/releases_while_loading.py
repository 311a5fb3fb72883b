# test: durable-restart  a dead letter is routed before its queue is loaded
# next: after all subscriptions are loaded
# rule: 22, 16
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/queue/python"))
from broker import Broker, main  # noqa: E402


class Wrong(Broker):
    def recover(self, msg):
        saved = self.node.load("broker") or {"last_id": 0, "subscriptions": []}
        self.last_id = saved["last_id"]
        for subscription in reversed(saved["subscriptions"]):
            self.subscriptions[subscription["name"]] = subscription
            for owner, message in self.in_flight():
                self.release(owner, message)


main(Wrong)
