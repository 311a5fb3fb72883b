# test: storm  gossip has only the previous round and later ones
# next: from any earlier round
# rule: 23
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/tendermint/python"))
from tendermint import Validator, main


class Wrong(Validator):
    def send_to_others(self, body):
        if body["type"] == "gossip":
            body = {**body, "messages": [m for m in body["messages"] if m["round"] >= self.round - 1]}
        super().send_to_others(body)


main(Wrong)
