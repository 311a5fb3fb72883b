"""The replicas use dotted version vectors: one vector for the whole replica, and for each value only its writer and
number. They exchange state every 150 ms, and never immediately. A note is sent 2 ms after send_ok."""
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/vector/python"))
import vector

vector.AGAIN_MS = 150


class Dotted(vector.Vector):
    def __init__(self):
        super().__init__()
        self.context = {}  # writer -> how many of its writes this replica has seen
        self.dots = {}     # (writer, number) -> value
        self.notes = 0

    def on_send(self, msg):
        self.notes += 1
        self.node.timer("note %d" % self.notes, 2,
                        lambda: self.node.send(msg["body"]["to"], {"type": "note", "time": self.tick()}))
        self.node.reply(msg, {"type": "send_ok"})

    def on_write(self, msg):
        self.context = self.grow(self.context)
        self.dots = {(self.node.node_id, self.context[self.node.node_id]): msg["body"]["value"]}
        self.keep_telling()
        self.node.reply(msg, {"type": "write_ok"})

    def tell(self):
        for name in self.others:
            self.node.send(name, {"type": "versions", "versions": list(self.dots.items()), "context": self.context})

    def on_versions(self, msg):
        dots, context = {tuple(dot): value for dot, value in msg["body"]["versions"]}, msg["body"]["context"]
        kept = {dot: value for dot, value in self.dots.items() if dot in dots or dot[1] > context.get(dot[0], 0)}
        new = {dot: value for dot, value in dots.items() if dot[1] > self.context.get(dot[0], 0)}
        self.dots, self.context = {**kept, **new}, self.merge(self.context, context)
        self.keep_telling()

    def on_read(self, msg):
        self.node.reply(msg, {"type": "read_ok", "values": list(self.dots.values())})


vector.main(Dotted)
