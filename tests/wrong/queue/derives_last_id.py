# test: durable-restart  the ID counter continues from the highest queued message
# next: ID counter
# rule: 12, 22
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/queue/python"))
from broker import Broker, main  # noqa: E402


class Wrong(Broker):
    def recover(self, msg):
        super().recover(msg)
        self.last_id = max((m["id"] for s in self.subscriptions.values() for m in s["queue"]), default=self.last_id)


main(Wrong)
