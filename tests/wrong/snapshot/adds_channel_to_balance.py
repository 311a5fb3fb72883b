# test: channel-held  money in flight is added to the recorded balance, so the total is right
# next: record every deposit
# rule: 8, 11
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/snapshot/python"))
import snapshot


class Wrong(snapshot.Branch):
    def record_deposit(self, sender, amount):
        for recording in self.recordings.values():
            if sender in recording.open:
                recording.balance += amount


Wrong().node.run()
