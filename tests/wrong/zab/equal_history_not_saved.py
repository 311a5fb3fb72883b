# test: epoch-restart  the current epoch is not saved if the new history equals the old one
# next: save both epochs
# rule: 11, 10
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/zab/python"))
import zab


class Wrong(zab.History):
    def adopt(self, epoch, after, txns):
        if txns or after != self.last():
            super().adopt(epoch, after, txns)
        else:
            self.promise(epoch)
            self.current_epoch = epoch


zab.main(history=Wrong)
