# test: storm  a signature that was valid once is accepted on any relayed message; only mutated messages show it
# next: verify every signature
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/tendermint/python"))
from tendermint import Validator, main


class Wrong(Validator):
    verified = set()
    in_gossip = False

    def on_gossip(self, msg):
        self.in_gossip = True
        super().on_gossip(msg)
        self.in_gossip = False

    def is_authentic(self, body):
        if self.in_gossip and str(body.get("sig")) in self.verified:
            return True
        if not super().is_authentic(body):
            return False
        self.verified.add(body["sig"])
        return True


main(Wrong)
