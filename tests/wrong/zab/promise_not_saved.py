# test: epoch-restart  the accepted epoch is lost in a crash
# next: save its accepted epoch
# rule: 11
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/zab/python"))
import zab


class Wrong(zab.History):
    def promise(self, epoch):
        self.accepted_epoch = epoch


zab.main(history=Wrong)
