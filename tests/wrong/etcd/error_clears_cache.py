# test: config-compact  a reload takes an error from etcd for an empty range
# next: error
# rule: 10, 11
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/etcd/python"))
import etcd


class Wrong(etcd.Worker):
    def on_loaded(self, reply):
        super().on_loaded({"type": "kv/range_ok", "header": {"revision": "0"}} if reply.get("code") else reply)


etcd.main(Wrong)
