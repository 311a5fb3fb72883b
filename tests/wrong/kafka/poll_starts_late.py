# test: log-single  a poll starts after the requested offset
# next: include the requested offset
# rule: 3, 5
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/kafka/python"))
from kafka import Broker, main  # noqa: E402


class Wrong(Broker):
    def poll(self, key, start):
        return super().poll(key, start + 1)


main(broker=Wrong)
