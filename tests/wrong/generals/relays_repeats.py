# test: storm  a second oral order for a path is not stored, but is relayed
# next: neither stores nor relays
# rule: 12, 13
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/generals/python"))
from generals import General


class Wrong(General):
    def is_new(self, campaign, path, order):
        return not campaign.sign or super().is_new(campaign, path, order)

    def on_order(self, msg):
        campaign = self.campaigns.get(msg["body"].get("id"))
        first = dict(campaign.heard) if campaign else {}
        super().on_order(msg)
        if campaign:
            campaign.heard.update(first)


Wrong().node.run()
