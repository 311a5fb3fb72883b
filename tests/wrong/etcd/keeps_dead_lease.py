# test: lease-partition  the node keeps renewing a lease that has expired
# next: get a new lease
# rule: 8
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/etcd/python"))
import etcd


class Wrong(etcd.Worker):
    def expired(self):
        pass


etcd.main(Wrong)
