# test: discover-list  a node greets the others directly
# next: which key in etcd
# rule: 3
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/etcd/python"))
import etcd


class Wrong(etcd.Worker):
    def grant(self):
        self.node.on("hello", lambda msg: None)
        self.node.send("n1" if self.node.node_id != "n1" else "n2", {"type": "hello"})
        super().grant()


etcd.main(Wrong)
