"""The node of puzzle-oxia: the epoch of a fence reaches the disk only when the log next changes."""
from replication import DrawnReplica, replication


class ForgetsItsFence(DrawnReplica):
    def enter_epoch(self, epoch):
        # A fence has arrived. The next change of the log saves the epoch too.
        self.epoch = epoch
        self.stop_leading()

    def stop_leading(self) -> None:
        self.abandon_requests()
        self.is_leader, self.acked, self.promotion = False, {}, None
        self.show_role()


replication.main(ForgetsItsFence)
