"""A new primary counts its own log without a message to itself."""
import pathlib
import sys

sys.path.append(str(pathlib.Path(__file__).resolve().parents[3] / "solutions/vr/python"))
import vr  # noqa: E402


class Variant(vr.Replica):
    def offer_log(self):
        if self.primary_of(self.view) == self.node.node_id:
            body = self.state_message("do_view_change", last_normal=self.last_normal)
            self.on_do_view_change({"src": self.node.node_id, "body": dict(body, log=list(self.log))})
        else:
            super().offer_log()


vr.main(Variant)
