# test: api-watch  a watch silently omits events that are gone
# next: must list again
# rule: 6
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/reconcile/python"))
from reconcile import ApiServer, main


class Wrong(ApiServer):
    def is_gone(self, since):
        return False


main(api=Wrong)
