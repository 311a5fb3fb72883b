# test: stale-lost  an expectation never expires
# next: timed out
# rule: 15
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/reconcile/python"))
from reconcile import Controller, main


class Wrong(Controller):
    def on_written(self, reply):
        if reply["type"] != "error":
            super().on_written(reply)


main(Wrong)
