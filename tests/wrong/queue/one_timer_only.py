# test: ack-redeliver  the timer is not set again for the next deadline
# next: after a nack or its deadline
# rule: 9
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/queue/python"))
from broker import Broker, main  # noqa: E402


class Wrong(Broker):
    def expire(self):
        super().expire()
        self.node.cancel_timer("deadline")


main(Wrong)
