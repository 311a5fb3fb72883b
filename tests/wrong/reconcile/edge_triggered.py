# test: level-restart  the controller acts only when an event arrives
# next: edge-triggered
# rule: 9
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/reconcile/python"))
from reconcile import Controller, main


class Wrong(Controller):
    has_event = False

    def apply(self, change, obj):
        super().apply(change, obj)
        self.has_event = True

    def reconcile(self):
        if self.has_event:
            self.has_event = False
            super().reconcile()


main(Wrong)
