# test: stale-cache  the controller does not wait for its own writes
# next: stale cache
# rule: 13
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/reconcile/python"))
from reconcile import Controller, main


class Wrong(Controller):
    def sees_own_writes(self):
        return True


main(Wrong)
