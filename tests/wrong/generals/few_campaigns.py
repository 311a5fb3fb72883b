# test: storm  only the latest 64 campaigns are kept
# next: relay each new order
# rule: 1 then 19
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/generals/python"))
from generals import General


class Wrong(General):
    def on_agree(self, msg):
        super().on_agree(msg)
        for id in list(self.campaigns)[:-64]:
            del self.campaigns[id]

    def decide(self, campaign):
        self.campaigns[campaign.id] = campaign
        super().decide(campaign)


Wrong().node.run()
