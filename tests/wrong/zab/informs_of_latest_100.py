# test: observer-learn  an observer that is far behind gets only the latest 100 transactions
# next: leave no gap
# rule: 38, 23
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/zab/python"))
import zab


class Wrong(zab.Leader):
    def inform(self, name, after):
        txns = self.history.txns[self.history.length_through(after):self.voter.delivered]
        if txns:
            self.node.send(name, {"type": "inform", "after": after, "txns": txns[-100:]})


zab.main(leader=Wrong)
