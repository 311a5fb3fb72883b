# test: lease-partition  discover returns an empty list when etcd does not answer
# next: empty result
# rule: 1
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/etcd/python"))
import etcd


class Wrong(etcd.Worker):
    def call(self, path, request, then):
        lookup = request.get("key", "").startswith(etcd.encode("/services"))
        super().call(path, request,
                     lambda reply: then({"type": "kv/range_ok"} if lookup and etcd.failed(reply) else reply))


etcd.main(Wrong)
