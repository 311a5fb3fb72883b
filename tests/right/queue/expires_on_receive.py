"""Has no timer: a subscription looks at its own deadlines when a consumer asks it for a message."""
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/queue/python"))
from broker import Broker, main  # noqa: E402


class ExpiresOnReceive(Broker):
    def set_timer(self):
        pass

    def receive(self, body):
        for subscription, message in self.in_flight():
            if subscription["name"] == body["name"] and message["deadline"] <= self.node.now():
                self.release(subscription, message)
        return super().receive(body)


main(ExpiresOnReceive)
