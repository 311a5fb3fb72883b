# test: service-restart  a service keeps only its 200 latest tombstones and refusals
# next: number of records limited
# rule: 6
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/saga/python"))
import saga


class Wrong(saga.Service):
    def record(self, trip, state, units=0):
        for old in [key for key, r in self.records.items() if r["state"] in ("undone", "refused")][:-200]:
            del self.records[old]
        super().record(trip, state, units)


saga.main(service=Wrong)
