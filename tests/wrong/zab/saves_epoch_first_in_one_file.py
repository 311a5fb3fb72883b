# test: sync-recent  a follower saves its file with the new epoch, and again with the new history
# next: between two saves
# rule: 9, 31
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/zab/python"))
import zab


class Wrong(zab.History):
    def adopt(self, epoch, after, txns):
        self.current_epoch = epoch
        self.promise(epoch)
        super().adopt(epoch, after, txns)


zab.main(history=Wrong)
