# test: ack-redeliver  a message in flight is given to others too
# next: set a new deadline
# rule: 10
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/queue/python"))
from broker import Broker, main  # noqa: E402


class Wrong(Broker):
    def next_ready(self, subscription):
        return next(iter(subscription["queue"]), None)


main(Wrong)
