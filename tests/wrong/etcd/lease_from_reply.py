# test: election-partition  the lease is counted from the reply
# next: when it sent the keep-alive
# rule: 16
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/etcd/python"))
import etcd


class Wrong(etcd.Worker):
    def renewed(self, sent):
        super().renewed(self.node.now())


etcd.main(Wrong)
