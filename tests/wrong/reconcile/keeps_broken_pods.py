# test: rollout-stuck  pods that are not ready need the availability budget too
# next: old pods that are not ready
# rule: 20
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/reconcile/python"))
from reconcile import Controller, main


class Wrong(Controller):
    def scale_down(self, unwanted, spare):
        if spare > 0:
            super().scale_down(unwanted, spare)


main(Wrong)
