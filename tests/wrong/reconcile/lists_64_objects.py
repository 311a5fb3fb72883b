# test: storm  the cache takes only 64 objects of a list
# next: stale cache
# rule: 9 then 13
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/reconcile/python"))
import reconcile


class Wrong(reconcile.Controller):
    def replace_cache(self, objects):
        super().replace_cache(objects[:64])


reconcile.main(Wrong)
