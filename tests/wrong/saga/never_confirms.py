# test: tcc-timeout  n1 never notices the third grant, so every trip times out
# next: recognize each grant
# rule: 13
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/saga/python"))
import saga


class Wrong(saga.Orchestrator):
    def after_try_reserve(self, trip, step, granted):
        if not granted:
            self.cancel_all(trip)


saga.main(Wrong)
