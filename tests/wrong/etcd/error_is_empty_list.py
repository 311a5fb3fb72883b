# test: lease-partition  discover takes an error from etcd for an empty range
# next: empty result
# rule: 1
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/etcd/python"))
import etcd


class Wrong(etcd.Worker):
    def call(self, path, request, then):
        def answered(reply):
            then({"type": "kv/range_ok"} if reply.get("code") else reply)
        super().call(path, request, answered if path == "kv/range" and then != self.on_loaded else then)


etcd.main(Wrong)
