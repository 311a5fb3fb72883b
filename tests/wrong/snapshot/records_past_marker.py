# test: channel-held  all channels are recorded until the last marker
# next: stop recording this channel
# rule: 11
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/snapshot/python"))
import snapshot


class Wrong(snapshot.Branch):
    def record_deposit(self, sender, amount):
        for recording in self.recordings.values():
            recording.channels[sender].append(amount)


Wrong().node.run()
