# test: rollout-bounds  a pass creates pods in the room that its own deletes will make
# next: can overtake that delete
# rule: 18
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/reconcile/python"))
import reconcile


class Wrong(reconcile.Controller):
    def reconcile_deployment(self, name, spec, pods):
        old = [pod for pod in pods if pod["spec"]["image"] != spec["image"] and self.is_ready(pod)]
        leaving = old[:max(0, self.spare(spec, pods))]
        for pod in leaving:
            self.delete_pod(pod)
        super().reconcile_deployment(name, spec, [pod for pod in pods if pod not in leaving])


reconcile.main(Wrong)
