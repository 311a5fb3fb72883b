# test: rollout-stuck  a pod counts as available as soon as it exists
# next: before it is ready
# rule: 19
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/reconcile/python"))
from reconcile import Controller, main


class Wrong(Controller):
    def is_ready(self, pod):
        return True


main(Wrong)
