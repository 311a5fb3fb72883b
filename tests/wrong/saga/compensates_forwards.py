# test: saga-compensate  the refunds run in the order of the sales
# next: begin with the last step
# rule: 12
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/saga/python"))
import saga


class Wrong(saga.Orchestrator):
    def after_buy(self, trip, step, granted):
        trip["refused"] = step
        if granted:
            self.buy(trip, step + 1)
        else:
            self.after_refund(trip, -1, None)

    def after_refund(self, trip, step, _):
        self.refund(trip, step + 1 if step + 1 < trip["refused"] else -1)


saga.main(orchestrator=Wrong)
