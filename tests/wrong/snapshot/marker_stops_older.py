# test: concurrent-overlap  a marker also stops its channel in snapshots that began earlier
# next: only its own marker changes
# rule: 15, 11
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/snapshot/python"))
import snapshot


class Wrong(snapshot.Branch):
    stopped = set()

    def record_deposit(self, sender, amount):
        for id, recording in self.recordings.items():
            if sender in recording.open and (id, sender) not in self.stopped:
                recording.channels[sender].append(amount)

    def close_channel(self, id, sender):
        ids = list(self.recordings)
        self.stopped.update((older, sender) for older in ids[:ids.index(id)])
        super().close_channel(id, sender)


Wrong().node.run()
