# test: default-missing  without the commander's order, a node never decides
# next: use the default for a missing order
# rule: 9, 1
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/generals/python"))
import generals


class Wrong(generals.General):
    def decide(self, campaign):
        if campaign.sign or (campaign.commander,) in campaign.heard:
            super().decide(campaign)


Wrong().node.run()
