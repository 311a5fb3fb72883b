# test: storm  an idle validator does not answer gossip
# next: what do they answer
# rule: 26
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/tendermint/python"))
from tendermint import Validator, main


class Wrong(Validator):
    def on_gossip(self, msg):
        if self.ledger.waiting:
            super().on_gossip(msg)


main(Wrong)
