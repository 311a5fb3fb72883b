# test: observer-learn  a restarted observer loads its history, but delivers it only with the next transaction
# next: rebuild its map after a restart
# rule: 38, 24
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/zab/python"))
import zab


class Wrong(zab.Observer):
    started = False

    def __init__(self, node, history):
        super().__init__(node, history)
        self.started = True

    def deliver_through(self, zxid):
        if self.started:
            super().deliver_through(zxid)


zab.main(observer=Wrong)
