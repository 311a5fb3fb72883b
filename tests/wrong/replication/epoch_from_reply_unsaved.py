# test: failover-fence  a higher epoch in a reply is not saved, and a later fence finds nothing new to save
# next: after it had been replaced
# rule: 18
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/replication/python"))
import replication


class Wrong(replication.Replica):
    def on_ack(self, msg):
        if msg["body"]["epoch"] > self.epoch:
            self.epoch, self.is_leader = msg["body"]["epoch"], False
            self.abandon_requests()
            self.acked, self.promotion = {}, None
        else:
            super().on_ack(msg)


replication.main(Wrong)
