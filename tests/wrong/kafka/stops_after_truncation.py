# test: epoch-failover  a follower that has truncated its log never fetches again
# next: does it still fetch
# rule: 18
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/kafka/python"))
from kafka import Broker, main


class Wrong(Broker):
    stopped = False

    def on_diverged(self, msg):
        self.stopped = self.stopped or self.accept(msg["body"])
        super().on_diverged(msg)

    def fetch(self):
        if not self.stopped:
            super().fetch()


main(Wrong)
