# test: durable-restart  an acknowledged message returns after a crash
# next: saved before ack_ok
# rule: 22, 11
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/queue/python"))
from broker import Broker, main  # noqa: E402


class Wrong(Broker):
    def ack(self, body):
        subscription, message = self.find(body)
        if message:
            self.remove(subscription, message, "acked")


main(Wrong)
