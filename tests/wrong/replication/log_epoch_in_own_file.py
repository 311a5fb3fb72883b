# test: failover-fence  the log epoch is saved before the log, in another file
# next: the log's epoch in one step
# rule: 17
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/replication/python"))
from replication import Replica, main


class Wrong(Replica):
    def on_init(self, msg):
        super().on_init(msg)
        self.log_epoch = self.node.load("log_epoch") or 1

    def save(self):
        self.node.save("log_epoch", self.log_epoch)
        super().save()


main(Wrong)
