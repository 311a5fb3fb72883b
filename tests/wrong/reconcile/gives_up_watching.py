# test: level-relist  the informer stops after 30 timeouts
# next: It must keep trying
# rule: 9
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/reconcile/python"))
import reconcile


class Wrong(reconcile.Controller):
    timeouts = 0

    def on_watched(self, reply):
        self.timeouts += reply["type"] == "error" and reply.get("code") != reconcile.GONE
        if self.timeouts < 30:
            super().on_watched(reply)


reconcile.main(Wrong)
