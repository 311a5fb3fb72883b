# test: config-compact  after a reload, the watch starts after the newest key instead of the header
# next: header
# rule: 14
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/etcd/python"))
import etcd


class Wrong(etcd.Worker):
    def on_loaded(self, reply):
        if not etcd.failed(reply):
            reply["header"]["revision"] = max([int(kv["mod_revision"]) for kv in reply.get("kvs", [])], default=1)
        super().on_loaded(reply)


etcd.main(Wrong)
