# test: failover-stale  the new leader gets at most 256 entries of a log
# next: limit on the entries
# rule: 17
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/replication/python"))
from replication import Replica, main


class Wrong(Replica):
    def on_fence_ack(self, msg):
        msg["body"]["log"] = msg["body"]["log"][:256]
        super().on_fence_ack(msg)


main(Wrong)
