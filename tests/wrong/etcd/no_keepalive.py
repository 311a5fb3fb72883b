# test: lease-alive  the lease is never renewed
# next: lease/keepalive
# rule: 6
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/etcd/python"))
import etcd


class Wrong(etcd.Worker):
    def keep_alive(self):
        pass


etcd.main(Wrong)
