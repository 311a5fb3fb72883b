# test: storm  a dead letter goes only to subscriptions with exactly its subject
# next: -
# rule: 16, 18
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/queue/python"))
from broker import Broker, main


class Wrong(Broker):
    def release(self, subscription, message):
        self.matches = str.__eq__
        super().release(subscription, message)
        del self.matches


main(Wrong)
