"""The node of the snapshot-markers demo: the reference, which shows its part of the snapshot in words."""
from drawing import reference

snapshot = reference("snapshot")


class Drawn(snapshot.Branch):
    def show(self, id):
        recording = self.recordings[id]
        in_flight = sum(sum(amounts) for amounts in recording.channels.values())
        senders = min(recording.open) if len(recording.open) == 1 else "both"
        channels = f"recording from {senders}" if recording.open else f"in channels {in_flight}"
        self.node.show("recorded", "state", recording.balance)
        self.node.show("channels", "channels", channels, tone="open" if recording.open else None)


Drawn().node.run()
