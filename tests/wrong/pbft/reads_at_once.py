# test: phases-read  it answers a read from its own sum, without a number
# next: reply from local state
# rule: 10, 1
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/pbft/python"))
from pbft import Replica, main


class Wrong(Replica):
    def request(self, msg):
        if msg["body"]["type"] == "read":
            self.node.reply(msg, {"type": "read_ok", "number": self.executed, "sum": self.sum})
        else:
            super().request(msg)


main(Wrong)
