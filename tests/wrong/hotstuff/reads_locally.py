# test: chain-garbage  a read is answered from the local sum
# next: also for a read
# rule: 17, 9
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/hotstuff/python"))
from hotstuff import Replica, main


class Wrong(Replica):
    def on_request(self, msg):
        if msg["body"]["type"] == "read":
            self.node.reply(msg, {"type": "read_ok", "number": len(self.ledger.executed), "sum": self.ledger.sum})
        else:
            super().on_request(msg)


main(Wrong)
