# test: dead-letter  max_deliveries applies only together with dead_letter
# next: Does the limit still apply
# rule: 15
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/queue/python"))
import broker


class Wrong(broker.Broker):
    def is_exhausted(self, subscription, message):
        return "dead_letter" in subscription and super().is_exhausted(subscription, message)


broker.main(Wrong)
