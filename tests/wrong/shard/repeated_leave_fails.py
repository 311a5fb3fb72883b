# test: storm  a leave of a node that has already left gets an error
# next: has already taken effect
# rule: 21
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/shard/python"))
from shard import Shard, main


class Wrong(Shard):
    def leave(self, msg):
        if msg["body"]["node"] in self.map["now"]["nodes"]:
            super().leave(msg)
        else:
            self.node.reply_error(msg, 22, "not a member")


main(Wrong)
