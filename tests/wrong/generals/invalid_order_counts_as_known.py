# test: storm  an order with a bad signature makes a later valid copy count as known
# next: must not make a later valid one count as known
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/generals/python"))
import generals


class Wrong(generals.General):
    seen = set()

    def is_new(self, campaign, path, order):
        if not campaign.sign:
            return super().is_new(campaign, path, order)
        is_first = (campaign.id, order) not in self.seen
        self.seen.add((campaign.id, order))
        return is_first


Wrong().node.run()
