# test: traitor-two-faced  it counts votes for a number, whatever request they name
# next: Did each have 2f + 1 matching votes
# rule: 7, 8
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/pbft/python"))
from pbft import Replica, main


class Wrong(Replica):
    def hear(self, msg):
        body = msg["body"]
        order = self.orders.get((body.get("view"), body.get("number")))
        if body["type"] in ("prepare", "commit") and order and self.is_signed(msg["src"], body):
            getattr(self, body["type"])(msg["src"], {**body, "digest": order})
        else:
            super().hear(msg)


main(Wrong)
