# test: recursion-seven  a missing order of the third round is left out of its majority
# next: at every level
# rule: 14
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/generals/python"))
import generals


class Wrong(generals.General):
    def resolve(self, campaign, path):
        if len(path) != 2:
            return super().resolve(campaign, path)
        relayed = [order for leaf, order in campaign.heard.items() if leaf[:-1] == path]
        return self.majority([self.value(campaign, path), *relayed])


Wrong().node.run()
