# test: tcc-timeout  a repeated book_tcc restarts the timeout
# next: leave the trip and its timer unchanged
# rule: 25, 26
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/saga/python"))
import saga


class Wrong(saga.Orchestrator):
    def is_new(self, trip_id):
        if str(trip_id) in self.trips:
            self.set_deadline(self.trips[str(trip_id)])
        return super().is_new(trip_id)


saga.main(Wrong)
