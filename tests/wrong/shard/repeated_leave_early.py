# test: storm  a repeated leave is acknowledged while the first one is still migrating
# next: repeated a leave
# rule: 5
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/shard/python"))
from shard import Shard, main  # noqa: E402


class Wrong(Shard):
    def leave(self, msg):
        if msg["body"].get("node") in set(self.node.node_ids) - set(self.map["now"]["nodes"]):
            self.node.reply(msg, {"type": "leave_ok"})
        else:
            super().leave(msg)


main(Wrong)
