# test: failover-fence  a new epoch is saved only when the log next changes
# next: even after a restart
# rule: 18
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/replication/python"))
from replication import Replica, main


class Wrong(Replica):
    def enter_epoch(self, epoch):
        self.save = lambda: None
        super().enter_epoch(epoch)
        del self.save


main(Wrong)
