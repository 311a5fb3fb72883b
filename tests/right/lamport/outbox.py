"""Messages get their timestamps in the handler, and leave in order on a timer. So does lock_ok (rule 11)."""
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/lamport/python"))
import lamport


class Outbox(lamport.Lamport):
    def __init__(self):
        super().__init__()
        self.outbox = []
        self.send, self.node.send = self.node.send, self.enqueue

    def enqueue(self, dest, body):
        if dest not in self.node.node_ids and body["type"] != "lock_ok":
            return self.send(dest, body)
        if not self.outbox:
            self.node.timer("flush", 8, self.flush)
        self.outbox.append((dest, body))

    def flush(self):
        for dest, body in self.outbox:
            self.send(dest, body)
        self.outbox = []


lamport.main(Outbox)
