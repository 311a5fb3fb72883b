"""Every write gets a new block, always in version 1, and a replaced block is remembered so that it can be deleted.
Heartbeats are slow, and n1 refuses clients in safe mode. A data node scrubs its disk when it starts, and serves a read
from the other nodes if it has no copy itself."""
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/dfs/python"))
import dfs

dfs.HEARTBEAT_MS, dfs.DEAD_MS = 1000, 3000


class NameNode(dfs.MetadataServer):
    def load(self):
        super().load()
        self.once_committed = self.node.load("once_committed") or []
        self.safe_until = self.node.now() + (1500 if self.counter else 300)

    def refuses(self, msg):
        if self.node.now() < self.safe_until:
            self.node.reply_error(msg, 11, "safe mode")
        return self.node.now() < self.safe_until

    def on_allocate(self, msg):
        nodes = []
        while len(nodes) < min(3, len(self.live_nodes())):
            nodes.insert(0, self.choose_node(nodes))
        if len(nodes) < 3:
            self.node.reply_error(msg, 11, "too few nodes")
        elif not self.refuses(msg):
            self.counter += 1
            self.save()
            self.node.reply(msg, {"type": "allocate_ok", "block": self.counter, "version": 1, "nodes": nodes})

    def on_locate(self, msg):
        if not self.refuses(msg):
            super().on_locate(msg)

    def on_commit(self, msg):
        """It saves the candidates first, because a crash can come between the two saves."""
        self.once_committed = sorted({*self.once_committed, *self.committed()})
        self.node.save("once_committed", self.once_committed)
        super().on_commit(msg)

    def delete_stale(self, name):
        replaced = {*self.once_committed} - {*self.committed()}
        for block, number in self.reports[name]:
            if block in replaced:
                self.node.send(name, {"type": "delete", "block": block, "version": number})


class Scrubber(dfs.DataNode):
    def __init__(self, node):
        super().__init__(node)
        for version in list(self.replicas):
            self.load(version)

    def on_read(self, msg):
        def done(data):
            if data is None:
                self.node.reply_error(msg, 20, "not found")
            else:
                self.node.reply(msg, {"type": "read_ok", "data": data})
        version = dfs.version_in(msg["body"])
        self.gather(version, self.load(version), msg["body"]["nodes"], done)


dfs.main(NameNode, Scrubber)
