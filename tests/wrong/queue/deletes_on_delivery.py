# test: ack-redeliver  a delivered message is gone
# next: deleted on delivery
# rule: 9
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/queue/python"))
from broker import Broker, main  # noqa: E402


class Wrong(Broker):
    def lend(self, subscription, message, consumer):
        self.remove(subscription, message, "sent")


main(Wrong)
