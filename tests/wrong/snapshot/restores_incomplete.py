# test: restore-crash  restore also accepts a snapshot that is still being recorded
# next: look for a complete snapshot
# rule: 18
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/snapshot/python"))
import snapshot


class Wrong(snapshot.Branch):
    def on_restore(self, msg):
        recording = self.recordings.get(msg["body"].get("id"))
        if recording:
            self.save(msg["body"]["id"], {"balance": recording.balance, "channels": recording.channels})
        super().on_restore(msg)


Wrong().node.run()
