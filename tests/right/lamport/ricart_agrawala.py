"""Ricart and Agrawala (1981): who asked later, or does not ask, answers at once; the others answer when they have done.
There is no queue and no release: a yes from everybody is enough, and it costs a third fewer messages."""
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/lamport/python"))
import lamport


class Short(lamport.Lamport):
    asked, missing, deferred = None, (), ()

    def on_note(self, msg):
        """The inherited handler would consult the queue, which this algorithm does not keep."""
        self.receive(msg["body"]["time"])

    def on_lock(self, msg):
        self.client, self.missing = msg, set(self.others)
        self.asked = self.tell_all("request")

    def on_request(self, msg):
        self.receive(msg["body"]["time"])
        theirs = self.place(msg["body"]["time"], msg["src"])
        if self.asked and self.place(self.asked, self.node.node_id) < theirs:
            self.deferred += (msg["src"],)
        else:
            self.allow(msg["src"])

    def allow(self, name):
        self.node.send(name, {"type": "ack", "time": self.tick()})

    def on_ack(self, msg):
        self.receive(msg["body"]["time"])
        self.missing.discard(msg["src"])
        if not self.missing:
            self.node.reply(self.client, {"type": "lock_ok", "asked": self.asked})

    def on_unlock(self, msg):
        waiting, self.deferred, self.asked = self.deferred, (), None
        for name in waiting:
            self.allow(name)
        self.node.reply(msg, {"type": "unlock_ok"})


if __name__ == "__main__":
    lamport.main(Short)
