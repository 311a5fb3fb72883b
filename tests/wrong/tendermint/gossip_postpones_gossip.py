# test: storm  gossip from another validator restarts the gossip timer
# next: must not postpone it
# rule: 23
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/tendermint/python"))
from tendermint import Validator, main


class Wrong(Validator):
    def on_gossip(self, msg):
        super().on_gossip(msg)
        if self.ledger.waiting:
            self.node.timer("gossip", 500, self.gossip)


main(Wrong)
