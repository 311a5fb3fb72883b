# test: use-two  an ack has the stamp of the receipt before it: its sending is not counted
# next: receiving a message and sending one are separate events
# rule: 3, 11
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/lamport/python"))
import lamport


class Wrong(lamport.Lamport):
    def on_request(self, msg):
        self.enter(msg["src"], msg["body"]["time"])
        self.hear(msg)
        self.node.send(msg["src"], {"type": "ack", "time": self.time})


lamport.main(Wrong)
