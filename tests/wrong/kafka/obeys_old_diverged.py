# test: storm  a follower drops its last entry at every reply that its log diverges, even at an old one
# next: keep entries from an old epoch
# rule: 23
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/kafka/python"))
from kafka import Broker, main  # noqa: E402


class Wrong(Broker):
    def on_diverged(self, msg):
        self.log.truncate(len(self.log) - 1)
        self.fetch()


main(broker=Wrong)
