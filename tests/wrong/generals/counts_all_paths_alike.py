# test: recursion-seven  one majority over all paths, with the default for each missing order
# next: at every level
# rule: 14
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/generals/python"))
import generals


class Wrong(generals.General):
    def values_below(self, campaign, path):
        children = self.others(path) if len(path) < campaign.rounds else []
        return sum((self.values_below(campaign, (*path, name)) for name in children), [self.value(campaign, path)])

    def resolve(self, campaign, path):
        return self.majority(self.values_below(campaign, path))


Wrong().node.run()
