# test: level-relist  a list does not remove objects from the cache
# next: replace its whole cache
# rule: 9
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/reconcile/python"))
from reconcile import Controller, main


class Wrong(Controller):
    def replace_cache(self, objects):
        self.cache.update({obj["name"]: obj for obj in objects})


main(Wrong)
