"""Receiving a request and acknowledging it are one event. A note is saved only with the next event."""
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/lamport/python"))
import lamport


class Paper(lamport.Lamport):
    def on_note(self, msg):
        self.time = max(self.time, msg["body"]["time"]) + 1

    def on_request(self, msg):
        self.enter(msg["src"], msg["body"]["time"])
        self.hear(msg)
        self.node.send(msg["src"], {"type": "ack", "time": self.time})


lamport.main(Paper)
