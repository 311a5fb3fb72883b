# test: dead-letter  an exhausted message is discarded
# next: published on the dead_letter subject
# rule: 16
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/queue/python"))
from broker import Broker, main  # noqa: E402


class Wrong(Broker):
    def release(self, subscription, message):
        subscription.pop("dead_letter", None)
        super().release(subscription, message)


main(Wrong)
