# test: storm  a lieutenant that is certain of attack replies, and stops relaying
# next: go on relaying after it has decided
# rule: 13
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/generals/python"))
from generals import ATTACK, General


class Wrong(General):
    def on_order(self, msg):
        super().on_order(msg)
        campaign = self.campaigns.get(msg["body"].get("id"))
        if campaign and not campaign.sign and self.resolve(campaign, (campaign.commander,)) == ATTACK:
            self.node.cancel_timer(f"decide {campaign.id}")
            self.decide(campaign)


Wrong().node.run()
