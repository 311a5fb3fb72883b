# test: storm  the messages inside gossip are not verified
# next: verify every signature in a gossip message
# rule: 24
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/tendermint/python"))
from tendermint import Validator, main


class Wrong(Validator):
    in_gossip = False

    def on_gossip(self, msg):
        self.in_gossip = True
        super().on_gossip(msg)
        self.in_gossip = False

    def is_authentic(self, body):
        return super().is_authentic({**body, "sig": self.signature(body)} if self.in_gossip else body)


main(Wrong)
