# test: level-scale  the controller deletes a pod whenever it has been idle for a second
# next: still writing
# rule: 9, 14
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/reconcile/python"))
import reconcile


class Wrong(reconcile.Controller):
    def write(self, body):
        self.node.timer("resync", 1000, self.resync)
        super().write(body)

    def resync(self):
        for pod in [obj for obj in self.cache.values() if reconcile.is_pod(obj)][:1]:
            self.delete_pod(pod)


reconcile.main(Wrong)
