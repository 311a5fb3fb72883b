# test: storm  a leader does not pass on transactions that it got by synchronization
# next: -
# source: https://github.com/apache/zookeeper/pull/2266  rule 21
# rule: 21, 24
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/zab/python"))
import zab


class History(zab.History):
    synchronized = frozenset()

    def adopt(self, epoch, after, txns):
        self.synchronized |= {txn["zxid"] for txn in txns if not self.contains(txn["zxid"])}
        super().adopt(epoch, after, txns)


class Wrong(zab.Leader):
    def synchronize(self, name, zxid):
        shared = self.history.length_through(zxid)
        txns = [txn for txn in self.history.txns[shared:] if txn["zxid"] not in self.history.synchronized]
        self.node.send(name, {"type": "new_leader", "epoch": self.epoch, "after": self.history.zxid_at(shared),
                              "txns": txns})


zab.main(history=History, leader=Wrong)
