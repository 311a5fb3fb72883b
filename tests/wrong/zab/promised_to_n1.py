# test: epoch-duel  after a restart, the last promise counts as given to the first node
# next: to whom it gave its promise
# rule: 11, 6
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/zab/python"))
import zab


class Wrong(zab.Voter):
    def may_promise(self, epoch, leader):
        self.promised_to = self.promised_to or (self.history.accepted_epoch, self.node.node_ids[0])
        return super().may_promise(epoch, leader)


zab.main(voter=Wrong)
