# test: sync-recent  a follower saves after it truncates, and again for each transaction of the new history
# next: between two saves
# rule: 31, 11, 9
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/zab/python"))
import zab


class Wrong(zab.History):
    def adopt(self, epoch, after, txns):
        super().adopt(epoch, after, [])
        for txn in txns:
            self.append([txn])


zab.main(history=Wrong)
