# test: epoch-restart  a restarted leader continues in its epoch, although a cas of it may be in flight
# next: claim a new epoch
# rule: 12, 10
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/kafka/python"))
import kafka


class Wrong(kafka.Broker):
    def begin_epoch(self):
        if self.metadata["leader"] == self.me and self.metadata["epoch"] > 0:
            self.claimed_epoch = self.metadata["epoch"]
        super().begin_epoch()


kafka.main(Wrong)
