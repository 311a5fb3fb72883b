# test: election-partition  a late grant replaces the lease, and the token stays
# next: current lease
# rule: 16
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/etcd/python"))
import etcd


class Wrong(etcd.Worker):
    def grant(self):
        sent = self.node.now()

        def granted(reply):
            if not etcd.failed(reply):
                self.lease = reply["ID"]
                self.renewed(sent)
        self.call("lease/grant", {"TTL": etcd.TTL_S}, granted)


etcd.main(Wrong)
