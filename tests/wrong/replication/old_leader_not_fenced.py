# test: failover-fence  a follower acknowledges entries from an old epoch
# next: reject its old epoch
# rule: 18
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/replication/python"))
from replication import Replica, main


class Wrong(Replica):
    def on_append(self, msg):
        body = msg["body"]
        if body["epoch"] >= self.epoch:
            return super().on_append(msg)
        self.extend_log(body["entries"])
        length = body["start"] + len(body["entries"])
        self.node.send(msg["src"], {"type": "ack", "epoch": body["epoch"], "length": length})


main(Wrong)
