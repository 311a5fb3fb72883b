# test: service-refund  the record of a refusal is deleted after 30 s
# next: Do records expire
# rule: 6, 3
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/saga/python"))
import saga


class Wrong(saga.Service):
    def record(self, trip, state, units=0):
        super().record(trip, state, units)
        self.node.timer(f"expire {trip}", 30000, lambda: self.expire(trip))

    def expire(self, trip):
        if self.state_of(trip) == "refused":
            del self.records[str(trip)]
            self.node.save("records", self.records)


saga.main(service=Wrong)
