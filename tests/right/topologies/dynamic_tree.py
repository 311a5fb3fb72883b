# part: dynamic
"""The dynamic overlay as a tree. A full node redirects a join to a child, a joining node holds packets, and requests
are repeated only every 400 ms."""
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/topologies/python"))
import topologies


class Tree(topologies.DynamicRing):
    def __init__(self, node):
        super().__init__(node)
        self.parent, self.children, self.held = None, [], []

    def on_join(self, msg, contact=None):
        def on_answer(reply):
            if "ask" in reply:
                self.on_join(msg, reply["ask"])
                return
            self.parent = contact
            self.node.reply(msg, {"type": "join_ok"})
            for value, sender in self.held:
                self.forward(value, sender)

        contact = contact or msg["body"]["contact"]
        self.call(contact, {"type": "insert"}, on_answer)

    def is_member(self):
        return self.parent or self.node.node_id == "n1"

    def on_insert(self, msg):
        if not self.is_member():
            return
        if msg["src"] not in self.children and len(self.children) < 2:
            self.children.append(msg["src"])
        redirect = {} if msg["src"] in self.children else {"ask": self.children[self.node.random(2)]}
        self.node.reply(msg, {"type": "insert_ok", **redirect})

    def forward(self, value, sender):
        for peer in [self.parent, *self.children]:
            if peer not in (None, sender):
                self.call(peer, {"type": "packet", "overlay": "dynamic", "value": value})

    def receive(self, msg):
        value = msg["body"]["value"]
        self.node.reply(msg, {"type": msg["body"]["type"] + "_ok"})
        if value in self.seen:
            return
        self.seen.add(value)
        if self.is_member():
            self.forward(value, msg["src"])
        else:
            self.held.append((value, msg["src"]))


topologies.TIMEOUT_MS = 400
topologies.DynamicRing = Tree
topologies.Router().node.run()
