# test: storm  the node stops putting its key once etcd has acknowledged it for this lease
# next: put its key again
# rule: 8, 5
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/etcd/python"))
import etcd


class Wrong(etcd.Worker):
    registered = None

    def register(self):
        lease = self.lease

        def done(reply):
            if not etcd.failed(reply):
                self.registered = lease
        if self.registered != lease:
            key = etcd.encode(f"/services/worker/{self.node.node_id}")
            self.call("kv/put", {"key": key, "value": etcd.encode("up"), "lease": lease}, done)


etcd.main(Wrong)
