# test: concurrent-overlap  a deposit goes only into the newest snapshot
# next: belongs to every snapshot
# rule: 15, 11
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/snapshot/python"))
import snapshot


class Wrong(snapshot.Branch):
    def record_deposit(self, sender, amount):
        for recording in list(self.recordings.values())[-1:]:
            if sender in recording.open:
                recording.channels[sender].append(amount)


Wrong().node.run()
