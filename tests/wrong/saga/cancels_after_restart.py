# test: tcc-crash  a restarted n1 cancels every unfinished TCC trip, even one that it has confirmed
# next: Is the decision saved
# rule: 24
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/saga/python"))
import saga


class Wrong(saga.Orchestrator):
    def resume(self):
        for trip in self.trips.values():
            if trip["state"] in ("trying", "confirming"):
                self.cancel_all(trip)
                self.commit(trip)
        self.relay()


saga.main(orchestrator=Wrong)
