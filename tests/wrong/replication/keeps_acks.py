# test: storm  a follower's acknowledged length survives until its first reply in a later epoch
# next: for the current epoch only
# rule: 12
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/replication/python"))
import replication  # noqa: E402


class Wrong(replication.Replica):
    earlier = {}

    def enter_epoch(self, epoch):
        self.earlier = {**self.earlier, **self.acked}
        super().enter_epoch(epoch)

    def committed(self):
        current = self.acked
        self.acked = {**self.earlier, **current}
        length = min(super().committed(), len(self.log))
        self.acked = current
        return length


replication.main(Wrong)
