# test: once-group  subscriptions beyond the 64th are ignored
# next: limit on the number of subscriptions
# rule: 1, 6
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/queue/python"))
from broker import Broker, main


class Wrong(Broker):
    def subscribe(self, body):
        if len(self.subscriptions) < 64:
            super().subscribe(body)


main(Wrong)
