# test: storm  a follower ignores where the epoch ends in its own log (KIP-279)
# next: lower of the two ends
# rule: 24 then 18
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/kafka/python"))
from kafka import Broker, main  # noqa: E402


class Wrong(Broker):
    def on_diverged(self, msg):
        super().on_diverged({**msg, "body": {**msg["body"], "leader_epoch": msg["body"]["epoch"]}})


main(broker=Wrong)
