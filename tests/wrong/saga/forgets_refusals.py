# test: service-refund  a refusal is not recorded, so a duplicate can succeed later
# next: is a refusal recorded
# rule: 3
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/saga/python"))
import saga


class Wrong(saga.Service):
    def record(self, trip, state, units=0):
        if state != "refused":
            super().record(trip, state, units)


saga.main(service=Wrong)
