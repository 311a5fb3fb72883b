# test: recursion-seven  one majority over all orders replaces the recursion
# next: at every level
# rule: 14
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/generals/python"))
import generals


class Wrong(generals.General):
    def resolve(self, campaign, path):
        return self.majority(list(campaign.heard.values()))


Wrong().node.run()
