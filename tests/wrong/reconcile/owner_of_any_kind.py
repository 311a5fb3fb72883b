# test: level-scale  any object with the name of its owner keeps a pod alive
# next: each object's kind
# rule: 9
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/reconcile/python"))
import reconcile


class Wrong(reconcile.Controller):
    def collect_garbage(self, orphans):
        super().collect_garbage([pod for pod in orphans if pod["spec"]["owner"] not in self.cache])


reconcile.main(Wrong)
