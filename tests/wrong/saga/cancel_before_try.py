# test: tcc-timeout  a cancel for an unknown trip leaves no record, so the late try holds units for good
# next: leave a tombstone
# rule: 21, 5
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/saga/python"))
import saga


class Wrong(saga.Service):
    def on_undo(self, msg):
        if msg["body"]["type"] == "cancel" and self.state_of(msg["body"].get("trip")) is None:
            self.reply(msg)
        else:
            super().on_undo(msg)


saga.main(service=Wrong)
