# test: majority-liar  an oral order is dropped if another path has brought the same one
# next: the order of each path count
# rule: 12, 6
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/generals/python"))
import generals


class Wrong(generals.General):
    def is_new(self, campaign, path, order):
        return order not in campaign.heard.values() and super().is_new(campaign, path, order)


Wrong().node.run()
