# test: level-relist  the pause after a timeout doubles without a limit
# next: keep trying every few seconds
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/reconcile/python"))
import reconcile


class Wrong(reconcile.Controller):
    def on_watched(self, reply):
        timed_out = reply["type"] == "error" and reply.get("code") != reconcile.GONE
        reconcile.POLL_MS = 2 * reconcile.POLL_MS if timed_out else 50
        super().on_watched(reply)


reconcile.main(Wrong)
