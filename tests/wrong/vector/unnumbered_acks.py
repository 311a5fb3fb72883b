# test: storm  a late acknowledgement stops the retransmission of a newer write
# next: acknowledgement of an older version
# rule: 13
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/vector/python"))
import vector


class Wrong(vector.Vector):
    def on_init(self, msg):
        super().on_init(msg)
        self.acked = set()
        self.node.on("versions_ok", lambda ack: self.acked.add(ack["src"]))

    def on_write(self, msg):
        self.acked.clear()
        super().on_write(msg)

    def on_versions(self, msg):
        super().on_versions(msg)
        self.node.send(msg["src"], {"type": "versions_ok"})

    def tell(self):
        for name in self.others:
            if name not in self.acked:
                self.node.send(name, {"type": "versions", "versions": self.versions})


vector.main(Wrong)
