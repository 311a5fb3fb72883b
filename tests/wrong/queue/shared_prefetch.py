# test: subject-slow  one consumer uses up the others' credit
# next: another consumer's work block
# rule: 20, 13
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/queue/python"))
from broker import Broker, main  # noqa: E402


class Wrong(Broker):
    def has_credit(self, subscription, consumer):
        return sum("consumer" in message for message in subscription["queue"]) < subscription.get("prefetch", 1000)


main(Wrong)
