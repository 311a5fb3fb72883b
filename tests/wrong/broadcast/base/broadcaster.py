"""What the wrong broadcast nodes inherit. Each overrides the methods that hold its bug."""
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[4] / "core/sdk/python"))
import dlab  # noqa: E402


class Flood:
    """Sends each new value once to every peer."""

    def __init__(self):
        self.node = dlab.Node()
        self.values = set()
        for kind in ("topology", "broadcast", "read", "gossip"):
            self.node.on(kind, getattr(self, "on_" + kind))

    def run(self):
        self.node.run()

    def others(self):
        return [name for name in self.node.node_ids if name != self.node.node_id]

    def star(self):
        """This node's neighbours in a star around the first node."""
        return [name for name in self.others() if self.node.node_ids[0] in (name, self.node.node_id)]

    def peers(self):
        return self.others()

    def on_topology(self, msg):
        self.node.reply(msg, {"type": "topology_ok"})

    def on_broadcast(self, msg):
        value = msg["body"].get("message")
        if type(value) is not int:
            self.node.reply_error(msg, 12, "message must be an integer")
            return
        self.learn(value)
        self.node.reply(msg, {"type": "broadcast_ok"})

    def on_read(self, msg):
        self.node.reply(msg, {"type": "read_ok", "messages": self.listed()})

    def listed(self):
        return sorted(self.values)

    def on_gossip(self, msg):
        self.learn(msg["body"]["value"])
        if "msg_id" in msg["body"]:
            self.node.reply(msg, {"type": "gossip_ok"})

    def learn(self, value, skip=None):
        if value not in self.values:
            self.values.add(value)
            for peer in self.peers():
                if peer != skip:
                    self.tell(peer, value)

    def tell(self, peer, value):
        self.node.send(peer, {"type": "gossip", "value": value})


class Star(Flood):
    """In each round, sends its neighbours in a star the values that they have not acknowledged."""
    round_ms, timeout_ms = 500, 450

    def __init__(self):
        super().__init__()
        self.node.on("init", self.on_init)

    def peers(self):
        return self.star()

    def on_init(self, msg):
        self.missing = {peer: set() for peer in self.peers()}
        self.tick()

    def on_gossip(self, msg):
        for value in msg["body"]["values"]:
            self.learn(value)
        self.node.reply(msg, {"type": "gossip_ok"})

    def tell(self, peer, value):
        self.missing[peer].add(value)

    def batch_for(self, peer):
        return sorted(self.missing[peer])

    def tick(self):
        for peer in self.missing:
            if batch := self.batch_for(peer):
                self.send_batch(peer, batch)
        self.node.timer("tick", self.round_ms, self.tick)

    def send_batch(self, peer, batch):
        def answer(msg):
            if msg["body"]["type"] == "gossip_ok":
                self.missing[peer].difference_update(batch)
        self.node.rpc(peer, {"type": "gossip", "values": batch}, answer, self.timeout_ms)
