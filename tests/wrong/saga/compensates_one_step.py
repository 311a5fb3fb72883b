# test: saga-compensate  only the last sale is refunded
# next: send refund to every service
# rule: 12
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/saga/python"))
import saga


class Wrong(saga.Orchestrator):
    def after_refund(self, trip, step, _):
        self.refund(trip, -1)


saga.main(orchestrator=Wrong)
