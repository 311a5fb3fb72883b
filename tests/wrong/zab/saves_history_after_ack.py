# test: sync-recent  a follower saves the new history only when the leader has committed it
# next: save both epochs and its history before it sends a message
# source: https://github.com/apache/zookeeper/pull/1445  rule 31
# rule: 31, 11
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/zab/python"))
import zab


class History(zab.History):
    unsaved_after = None

    def save(self):
        txns = self.txns
        if self.unsaved_after is not None:
            self.txns = txns[:self.length_through(self.unsaved_after)]
        super().save()
        self.txns = txns

    def flush(self):
        if self.unsaved_after is not None:
            self.unsaved_after = None
            self.save()


class Wrong(zab.Voter):
    def on_new_leader(self, msg):
        if msg["src"] == self.leader and msg["body"]["epoch"] > self.history.current_epoch:
            self.history.flush()
            self.history.unsaved_after = msg["body"]["after"]
        super().on_new_leader(msg)

    def deliver(self, txn):
        self.history.flush()
        super().deliver(txn)

    def on_propose(self, msg):
        self.history.flush()
        super().on_propose(msg)

    def set_leader(self, leader):
        self.history.flush()
        super().set_leader(leader)


zab.main(history=History, voter=Wrong)
