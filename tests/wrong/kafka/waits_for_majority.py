# test: isr-replicate  the high watermark follows the fastest follower
# next: wait for every broker
# rule: 10
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/kafka/python"))
from kafka import Broker, main  # noqa: E402


class Wrong(Broker):
    def replicas_to_wait_for(self):
        return {self.me, max(self.others, key=lambda name: self.followers[name].end)}


main(broker=Wrong)
