"""A marker waits for the next message on its channel, or for 30 ms, as the marker-sending rule allows. Empty channel
states are left out."""
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/snapshot/python"))
import snapshot


class Lazy(snapshot.Branch):
    owed = {}

    def send_markers(self, id):
        for peer in self.peers():
            self.owed.setdefault(peer, []).append(id)
        self.node.timer(f"markers {id}", 30, lambda: [self.flush(peer) for peer in self.peers()])

    def flush(self, peer):
        for id in self.owed.pop(peer, []):
            super().send(peer, {"type": "marker", "id": id})

    def send(self, peer, body):
        self.flush(peer)
        super().send(peer, body)

    def restored_balance(self, part):
        self.owed.clear()
        return super().restored_balance(part)

    def save(self, id, part):
        super().save(id, dict(part, channels={peer: amounts for peer, amounts in part["channels"].items() if amounts}))


Lazy().node.run()
