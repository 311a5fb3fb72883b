# test: join-again  join accepts the node's own name
# next: not the node itself
# rule: 23
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/swim/python"))
from swim import Swim, main


class Wrong(Swim):
    def join(self, msg):
        if msg["body"].get("to") == self.me:
            self.node.reply(msg, {"type": "join_ok"})
        else:
            super().join(msg)


main(Wrong)
