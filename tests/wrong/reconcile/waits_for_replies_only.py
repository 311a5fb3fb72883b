# test: stale-cache  the controller does not wait for its cache to catch up
# next: stale cache
# rule: 13, 14
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/reconcile/python"))
from reconcile import Controller, main


class Wrong(Controller):
    def sees_own_writes(self):
        return self.writes_in_flight == 0


main(Wrong)
