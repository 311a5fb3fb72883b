# part: sync-recent
"""Saves its file twice: with the new history, and then with the new current epoch."""
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/zab/python"))
import zab


class Right(zab.History):
    def adopt(self, epoch, after, txns):
        self.accepted_epoch = epoch
        self.truncate(after)
        self.append(txns)
        self.current_epoch = epoch
        self.save()


zab.main(history=Right)
