# test: election-partition  leader is not answered while the node has no lease
# next: wait for etcd
# rule: 16
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/etcd/python"))
import etcd


class Wrong(etcd.Worker):
    def on_leader(self, msg):
        if self.node.now() < self.lease_end or not self.lease_end:
            super().on_leader(msg)


etcd.main(Wrong)
