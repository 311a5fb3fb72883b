# test: view-partition  the primary counts a prepare_ok from an earlier view
# next: only for the current view
# rule: 10
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/vr/python"))
import vr


class Wrong(vr.Replica):
    def on_prepare_ok(self, msg):
        if msg["body"]["view"] <= self.view:
            super().on_prepare_ok({**msg, "body": {**msg["body"], "view": self.view}})


vr.main(Wrong)
