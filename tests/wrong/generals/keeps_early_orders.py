# test: majority-liar  an order of an unknown campaign is kept, and counts when that campaign begins
# next: look up an order's campaign
# rule: 7
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/generals/python"))
import generals


class Wrong(generals.General):
    early = []

    def on_order(self, msg):
        if msg["body"].get("id") not in self.campaigns:
            self.early.append(msg)
        super().on_order(msg)

    def on_agree(self, msg):
        super().on_agree(msg)
        for order in self.early:
            super().on_order(order)


Wrong().node.run()
