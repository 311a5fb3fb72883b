# test: restore-stale  only deposits are checked for their epoch
# next: ignore markers from an earlier epoch
# rule: 20
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/snapshot/python"))
import snapshot


class Wrong(snapshot.Branch):
    def is_current(self, msg):
        return msg["body"]["type"] == "marker" or super().is_current(msg)

    def close_channel(self, id, sender):
        if id in self.recordings:
            super().close_channel(id, sender)


Wrong().node.run()
