# test: channel-held  a recorded deposit is applied only when the snapshot is complete
# next: even while it records
# rule: 12, 3
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/snapshot/python"))
import snapshot


class Wrong(snapshot.Branch):
    held = 0

    def record_deposit(self, sender, amount):
        super().record_deposit(sender, amount)
        if any(sender in recording.open for recording in self.recordings.values()):
            self.held += amount
            self.balance -= amount

    def close_channel(self, id, sender):
        super().close_channel(id, sender)
        if not self.recordings:
            self.balance, self.held = self.balance + self.held, 0


Wrong().node.run()
