# test: dead-letter  a message that is 0, false or empty does not become a dead letter
# next: Does a dead letter keep any value
# rule: 16
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/queue/python"))
import broker  # noqa: E402


class Wrong(broker.Broker):
    def release(self, subscription, message):
        if self.is_exhausted(subscription, message) and not message["msg"]:
            self.remove(subscription, message, "dead")
        else:
            super().release(subscription, message)


broker.main(Wrong)
