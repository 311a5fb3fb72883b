"""The node of a live run of generals: the reference, whose row keeps the campaigns apart."""
from typing import Any

from drawing import reference

generals = reference("generals")


class Drawn(generals.General):
    def on_agree(self, msg: dict[str, Any]) -> None:
        self.node.config.setdefault("keys", {name: name for name in self.node.node_ids})
        self.node.state({"role": "commander" if msg["body"].get("commander") == self.node.node_id else "lieutenant"})
        self.node.show_all("heard from", [(name,) for name in self.node.node_ids])
        super().on_agree(msg)

    def announce(self, campaign: Any, order: str) -> None:
        """A Byzantine commander's own order is no decision, so only the lieutenants can diverge."""
        if campaign.commander != self.node.node_id:
            self.node.log(f"decided to {order}")
            self.node.show("decision for id", campaign.id, order, order, settled=True)
        self.node.reply(campaign.request, {"type": "agree_ok", "order": order})


Drawn().node.run()
