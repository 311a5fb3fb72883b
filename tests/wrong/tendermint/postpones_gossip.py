# test: storm  each request restarts the gossip timer
# next: must not postpone it
# rule: 23
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/tendermint/python"))
from tendermint import Validator, main


class Wrong(Validator):
    def on_request(self, msg):
        super().on_request(msg)
        self.node.timer("gossip", 500, self.gossip)


main(Wrong)
