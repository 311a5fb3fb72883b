# test: stale-cache  after a list, the controller does not wait for its own writes
# next: stale cache
# rule: 13, 14
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/reconcile/python"))
import reconcile


class Wrong(reconcile.Controller):
    def on_listed(self, reply):
        was_waiting = self.writes_in_flight > 0
        super().on_listed(reply)
        if was_waiting:
            self.reconcile()


reconcile.main(Wrong)
