# test: dead-letter  the limit is off by one
# next: check the count
# rule: 15
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/queue/python"))
from broker import Broker, main  # noqa: E402


class Wrong(Broker):
    def is_exhausted(self, subscription, message):
        return message["deliveries"] > subscription.get("max_deliveries", 1000)


main(Wrong)
