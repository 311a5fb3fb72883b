# test: lease-crash  the registration has no lease
# next: attached to a lease
# rule: 7
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/etcd/python"))
import etcd


class Wrong(etcd.Worker):
    def register(self):
        self.call("kv/put", {"key": etcd.encode("/services/worker/" + self.node.node_id)}, lambda reply: None)


etcd.main(Wrong)
