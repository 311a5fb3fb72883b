# test: epoch-restart  a promise also raises the current epoch
# next: keep two epochs
# rule: 9
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/zab/python"))
import zab


class Wrong(zab.History):
    def promise(self, epoch):
        self.current_epoch = epoch
        super().promise(epoch)


zab.main(history=Wrong)
