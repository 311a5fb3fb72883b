# test: storm  SM(0) waits for a relayed order that never comes
# next: verify every signature and the round
# rule: 20, 3
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/generals/python"))
from generals import General


class Wrong(General):
    def on_order(self, msg):
        campaign = self.campaigns.get(msg["body"].get("id"))
        if not (campaign and campaign.sign and campaign.rounds == 1):
            super().on_order(msg)


Wrong().node.run()
