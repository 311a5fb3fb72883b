# test: storm  gossip leaves out the prevotes of others for a value that has no second one
# next: of all authors
# rule: 23
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/tendermint/python"))
from tendermint import PREVOTE, Validator, main


class Wrong(Validator):
    def is_relayed(self, m):
        return m["type"] != PREVOTE or m["by"] == self.node.node_id or self.count(PREVOTE, m["round"], m["value"]) > 1

    def send_to_others(self, body):
        if body["type"] == "gossip":
            body = {**body, "messages": list(filter(self.is_relayed, body["messages"]))}
        super().send_to_others(body)


main(Wrong)
