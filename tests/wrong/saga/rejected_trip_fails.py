# test: tcc-garbage  a rejected request leaves a failed trip behind
# next: before it creates the trip
# rule: 27
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/saga/python"))
import saga


class Wrong(saga.Orchestrator):
    def on_book(self, msg):
        super().on_book(msg)
        trip = msg["body"].get("trip")
        if type(trip) is int:
            self.trips.setdefault(str(trip), {"id": trip, "state": "failed"})


saga.main(Wrong)
