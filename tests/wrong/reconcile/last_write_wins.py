# test: api-conflict  an update ignores its version
# next: Does update compare
# rule: 4
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/reconcile/python"))
from reconcile import ApiServer, main


class Wrong(ApiServer):
    def conflicts(self, old, version):
        return False


main(api=Wrong)
