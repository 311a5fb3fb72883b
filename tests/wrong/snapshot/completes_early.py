# test: marker-order  collect returns a part while channels are open
# next: wait for a marker on every
# rule: 9
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/snapshot/python"))
import snapshot


class Wrong(snapshot.Branch):
    def load(self, id):
        recording = self.recordings.get(id)
        return {"balance": recording.balance, "channels": recording.channels} if recording else super().load(id)


Wrong().node.run()
