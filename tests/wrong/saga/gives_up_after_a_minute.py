# test: outbox-outage  n1 gives up a buy after a minute, and refunds only the earlier steps
# next: may have granted
# rule: 18
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/saga/python"))
from saga import Orchestrator, SERVICES, main


class Wrong(Orchestrator):
    def post(self, trip, step, kind):
        super().post(trip, step, kind)
        refusal = {"src": SERVICES[step], "body": {"type": "buy_ok", "trip": trip["id"], "granted": False}}
        self.node.timer(f"give up {trip['id']}", 60000, lambda: self.on_reply(refusal))


main(orchestrator=Wrong)
