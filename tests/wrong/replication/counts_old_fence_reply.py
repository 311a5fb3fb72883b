# test: failover-fence  a delayed reply to an earlier fence counts for the current one
# next: delayed reply from an earlier epoch
# rule: 18, 17
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/replication/python"))
from replication import Replica, main


class Wrong(Replica):
    def on_fence_ack(self, msg):
        self.accept_epoch(msg["body"]["epoch"])
        self.count_fenced(msg["src"], msg["body"])


main(Wrong)
