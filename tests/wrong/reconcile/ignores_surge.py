# test: rollout-bounds  all new pods are created at once
# next: do old pods count
# rule: 18
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/reconcile/python"))
from reconcile import Controller, main


class Wrong(Controller):
    def room(self, spec, pods):
        return spec["replicas"]


main(Wrong)
