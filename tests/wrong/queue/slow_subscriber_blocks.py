# test: subject-slow  a full queue holds up every publisher
# next: subscription with a long backlog
# rule: 20, 19
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/queue/python"))
from broker import Broker, main  # noqa: E402


class Wrong(Broker):
    def on_request(self, msg):
        is_full = any(len(subscription["queue"]) >= 100 for subscription in self.subscriptions.values())
        if msg["body"]["type"] == "publish" and is_full:
            self.node.timer("retry " + msg["src"], 100, lambda: self.on_request(msg))
        else:
            super().on_request(msg)


main(Wrong)
