# test: view-partition  the backups' acknowledged op-numbers survive a view change
# next: only for the current view
# rule: 10
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/vr/python"))
import vr  # noqa: E402


class Wrong(vr.Replica):
    def enter(self, status, view):
        acked = self.acked
        super().enter(status, view)
        self.acked = acked

    def on_prepare_ok(self, msg):
        """The latest op-number replaces the old one, which hides the bug once that backup has replied."""
        if self.is_primary() and msg["body"]["view"] == self.view:
            self.acked[msg["src"]] = msg["body"]["op"]
        super().on_prepare_ok(msg)


vr.main(Wrong)
