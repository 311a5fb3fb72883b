# test: ack-prefetch  a subscription has at most 256 messages in flight
# next: limit on a count
# rule: 13
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/queue/python"))
from broker import Broker, main


class Wrong(Broker):
    def next_ready(self, subscription):
        return super().next_ready({"queue": subscription["queue"][:256]})


main(Wrong)
