# test: level-relist  a list does not update the objects that the cache already has
# next: replace the deployments
# rule: 9
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/reconcile/python"))
from reconcile import Controller, main


class Wrong(Controller):
    def replace_cache(self, objects):
        super().replace_cache([self.cache.get(obj["name"], obj) for obj in objects])


main(Wrong)
