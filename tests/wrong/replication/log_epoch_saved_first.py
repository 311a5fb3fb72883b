# test: failover-fence  the new log epoch is saved with the old log, and then with the new one
# next: the log's epoch in one step
# rule: 17
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/replication/python"))
from replication import Replica, main


class Wrong(Replica):
    def replace_log(self, entries):
        self.log_epoch = self.epoch
        self.save()
        super().replace_log(entries)


main(Wrong)
