# test: ack-redeliver  a message is dropped after 100 deliveries, without max_deliveries
# next: Is the count exact
# rule: 9
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/queue/python"))
from broker import Broker, main


class Wrong(Broker):
    def is_exhausted(self, subscription, message):
        return message["deliveries"] >= subscription.get("max_deliveries", 100)


main(Wrong)
