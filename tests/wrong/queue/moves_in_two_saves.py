# test: storm  a dead letter is removed in one file, and added in another
# next: saved in one step
# rule: 22
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/queue/python"))
from broker import Broker, main


class Wrong(Broker):
    def nack(self, body):
        subscription, message = self.find(body)
        if message and "consumer" in message and self.is_exhausted(subscription, message):
            self.node.save("dropped", [body["name"], body["id"]])
            super().nack(body)
            self.save()
        else:
            super().nack(body)

    def recover(self, msg):
        self.dropped = self.node.load("dropped")
        super().recover(msg)

    def release(self, subscription, message):
        if self.dropped == [subscription["name"], message["id"]]:
            subscription["queue"].remove(message)
        else:
            super().release(subscription, message)


main(Wrong)
