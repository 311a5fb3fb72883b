# test: tcc-timeout  all trips share one timer, which each new trip restarts
# next: its own timer
# rule: 25, 26
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/saga/python"))
import saga


class Wrong(saga.Orchestrator):
    def set_deadline(self, trip):
        self.node.timer("deadline", saga.GIVE_UP_MS, lambda: [self.on_deadline(t) for t in self.trips.values()])


saga.main(Wrong)
