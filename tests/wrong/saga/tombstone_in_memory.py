# test: service-restart  a tombstone is not saved until the next sale
# next: Is every record saved
# rule: 6, 5
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/saga/python"))
import saga


class Wrong(saga.Service):
    def undo(self, trip):
        if self.state_of(trip) is None:
            self.records[str(trip)] = {"state": "undone", "units": 0}
        super().undo(trip)


saga.main(service=Wrong)
