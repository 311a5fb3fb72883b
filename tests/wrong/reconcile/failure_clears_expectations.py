# test: stale-cache  a failed write ends the wait for all writes
# next: stale cache
# rule: 13, 14
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/reconcile/python"))
from reconcile import Controller, main


class Wrong(Controller):
    def on_written(self, reply):
        super().on_written(reply)
        if reply["type"] == "error":
            self.last_write = 0


main(Wrong)
