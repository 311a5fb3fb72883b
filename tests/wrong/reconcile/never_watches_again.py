# test: level-relist  after error 22 the controller only lists
# next: return to watching
# rule: 11
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/reconcile/python"))
import reconcile


class Wrong(reconcile.Controller):
    is_gone = False

    def on_watched(self, reply):
        self.is_gone |= reply.get("code") == reconcile.GONE
        super().on_watched(reply)

    def send_watch(self):
        (super().send_list if self.is_gone else super().send_watch)()


reconcile.main(Wrong)
