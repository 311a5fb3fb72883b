# test: durable-restart  a restart gives a poison message new attempts
# next: delivery count saved
# rule: 22, 15
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/queue/python"))
from broker import Broker, main  # noqa: E402


class Wrong(Broker):
    def recover(self, msg):
        super().recover(msg)
        for subscription in self.subscriptions.values():
            for message in subscription["queue"]:
                message["deliveries"] = 0


main(Wrong)
