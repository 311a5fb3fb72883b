# test: channel-held  a deposit with the same amount as the last one is not recorded
# next: record every deposit
# rule: 11
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/snapshot/python"))
from snapshot import Branch


class Wrong(Branch):
    def record_deposit(self, sender, amount):
        if not any(recording.channels[sender][-1:] == [amount] for recording in self.recordings.values()):
            super().record_deposit(sender, amount)


Wrong().node.run()
