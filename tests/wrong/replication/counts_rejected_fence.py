# test: failover-fence  a reply from a higher epoch counts as consent
# next: count a rejection
# rule: 19
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/replication/python"))
from replication import Replica, main


class Wrong(Replica):
    def on_fence_ack(self, msg):
        if msg["body"]["epoch"] >= self.epoch:
            self.count_fenced(msg["src"], msg["body"])


main(Wrong)
