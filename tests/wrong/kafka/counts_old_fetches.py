# test: storm  a replaced leader stays in the ISR, and when it leads again it counts fetches from its earlier epoch
# next: how far must a follower have fetched
# rule: 12
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/kafka/python"))
from kafka import Broker, main  # noqa: E402


class Wrong(Broker):
    def claim_leadership(self):
        self.claimed_epoch = self.metadata["epoch"] + 1
        self.propose(epoch=self.claimed_epoch, leader=self.me)

    def on_fetch(self, msg):
        msg["body"]["epoch"] = self.metadata["epoch"]  # the mistake
        super().on_fetch(msg)


main(broker=Wrong)
