# test: discover-list  the range for db also covers db2
# next: including its last slash
# rule: 1
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/etcd/python"))
import etcd


class Wrong(etcd.Worker):
    def call(self, path, request, then):
        if path == "kv/range" and etcd.decode(request, "key").startswith("/services/"):
            request = etcd.prefix(etcd.decode(request, "key")[:-1])
        super().call(path, request, then)


etcd.main(Wrong)
