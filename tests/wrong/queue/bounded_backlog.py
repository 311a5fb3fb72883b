# test: subject-slow  a queue keeps only its last 1,024 messages
# next: fixed capacity
# rule: 19
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/queue/python"))
from broker import Broker, main


class Wrong(Broker):
    def route(self, subject, msg):
        super().route(subject, msg)
        for subscription in self.subscriptions.values():
            del subscription["queue"][:-1024]


main(Wrong)
