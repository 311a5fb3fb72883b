# test: isr-watermark  a leader that is alone in the ISR acknowledges
# next: alone in the ISR
# rule: 11
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/kafka/python"))
from kafka import Broker, main  # noqa: E402


class Wrong(Broker):
    def has_min_isr(self, replicas):
        return True


main(broker=Wrong)
