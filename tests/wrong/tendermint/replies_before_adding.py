# test: vote-cost  a reply has the sum from before its own request
# next: skip a request
# rule: 9
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/tendermint/python"))
from tendermint import Ledger, Validator, main


class LateLedger(Ledger):
    def execute(self, value):
        msg = self.waiting.pop(value)
        self.executed.add(value)
        self.node.reply(msg, {"type": msg["body"]["type"] + "_ok", "number": len(self.executed), "sum": self.sum})
        self.sum += msg["body"].get("amount", 0)


class Wrong(Validator):
    def __init__(self, node):
        super().__init__(node)
        self.ledger = LateLedger(node)


main(Wrong)
