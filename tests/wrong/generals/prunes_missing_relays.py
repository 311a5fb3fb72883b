# test: recursion-seven  a missing relay resolves to retreat, whatever the others report about it
# next: at every level
# rule: 14
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/generals/python"))
import generals


class Wrong(generals.General):
    def resolve(self, campaign, path):
        if len(path) > 1 and path not in campaign.heard:
            return generals.RETREAT
        return super().resolve(campaign, path)


Wrong().node.run()
