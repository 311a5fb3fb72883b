# test: isr-shrink  the first fetch puts a follower back into the ISR
# next: how far must a follower have fetched
# rule: 12
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/kafka/python"))
from kafka import Broker, main  # noqa: E402


class Wrong(Broker):
    def has_caught_up(self, follower):
        return follower.end >= 0


main(broker=Wrong)
