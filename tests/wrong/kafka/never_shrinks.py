# test: isr-shrink  a dead follower stays in the ISR
# next: remove a silent follower
# rule: 17
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/kafka/python"))
from kafka import Broker, main  # noqa: E402


class Wrong(Broker):
    def is_in_sync(self, name):
        return name in self.metadata["isr"] or super().is_in_sync(name)


main(broker=Wrong)
