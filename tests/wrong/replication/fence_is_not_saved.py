# test: failover-fence  the epoch of a fence is saved only when the log next changes
# next: reject its old epoch, even after a restart
# source: https://github.com/oxia-db/oxia/pull/87  rule 18
# rule: 18
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/replication/python"))
import replication


class Wrong(replication.Replica):
    fencing = False

    def on_fence(self, msg):
        self.fencing = True
        super().on_fence(msg)
        self.fencing = False

    def save(self):
        if not self.fencing:
            super().save()


replication.main(Wrong)
