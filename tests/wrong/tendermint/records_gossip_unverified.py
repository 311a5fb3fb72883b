# test: gossip-equivocate  a relayed vote is logged without a look at its signature
# next: verify the signature of each message inside
# rule: 24
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/tendermint/python"))
import tendermint


class Wrong(tendermint.Validator):
    def on_gossip(self, msg):
        self.is_authentic = lambda body: True
        super().on_gossip(msg)
        del self.is_authentic


tendermint.main(Wrong)
