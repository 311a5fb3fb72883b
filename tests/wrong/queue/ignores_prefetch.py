# test: ack-prefetch  a consumer gets any number of messages
# next: count the consumer's messages
# rule: 13
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/queue/python"))
from broker import Broker, main  # noqa: E402


class Wrong(Broker):
    def has_credit(self, subscription, consumer):
        return True


main(Wrong)
