# test: restore-stale  a deposit is recorded before its epoch is checked
# next: before it adds it to a channel state
# rule: 19
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/snapshot/python"))
import snapshot


class Wrong(snapshot.Branch):
    def on_deposit(self, msg):
        self.record_deposit(msg["src"], msg["body"]["amount"])
        if self.is_current(msg):
            self.set_balance(self.balance + msg["body"]["amount"])


Wrong().node.run()
