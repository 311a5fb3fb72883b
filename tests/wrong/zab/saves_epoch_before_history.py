# test: sync-recent  a follower saves its current epoch first, and its history in a second file
# next: between two saves
# rule: 9, 31
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/zab/python"))
import zab


class Wrong(zab.History):
    def __init__(self, node):
        super().__init__(node)
        self.accepted_epoch, self.current_epoch = node.load("epochs") or (0, 0)
        self.txns = node.load("txns") or []

    def save(self):
        self.node.save("epochs", [self.accepted_epoch, self.current_epoch])
        self.node.save("txns", self.txns)


zab.main(history=Wrong)
