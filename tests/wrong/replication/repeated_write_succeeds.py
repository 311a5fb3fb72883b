# test: sync-majority  a write that equals the last entry is acknowledged immediately
# next: equal entry
# rule: 12
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/replication/python"))
from replication import Replica, main


class Wrong(Replica):
    def on_write(self, msg):
        if self.is_leader and self.log[-1:] == [[msg["body"]["key"], msg["body"]["value"]]]:
            self.node.reply(msg, {"type": "write_ok"})
        else:
            super().on_write(msg)


main(Wrong)
