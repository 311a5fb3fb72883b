# test: tcc-service  a hold is released after 10 s
# next: release units by itself
# rule: 23
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/saga/python"))
import saga


class Wrong(saga.Service):
    def record(self, trip, state, units=0):
        super().record(trip, state, units)
        self.node.timer(f"expire {trip}", 10000, lambda: self.expire(trip))

    def expire(self, trip):
        if self.state_of(trip) == "held":
            del self.records[str(trip)]
            self.node.save("records", self.records)


saga.main(service=Wrong)
