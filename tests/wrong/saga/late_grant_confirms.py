# test: tcc-timeout  the third grant confirms a trip, even after its timeout
# next: a late reply
# rule: 24, 25
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/saga/python"))
from saga import Orchestrator, main


class Wrong(Orchestrator):
    def on_reply(self, msg):
        super().on_reply(msg)
        if msg["body"]["type"] == "try_reserve_ok" and msg["body"]["granted"]:
            trip = self.trips[str(msg["body"]["trip"])]
            trip.setdefault("grants", {})[msg["src"]] = True
            if len(trip["grants"]) == 3 and trip["state"] in ("cancelling", "failed"):
                self.post_all(trip, "confirming", "confirm")
                self.commit(trip)


main(orchestrator=Wrong)
