# test: election-fence  a publish that timed out gets error 22
# next: late or missing
# rule: 22
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/etcd/python"))
import etcd


class Wrong(etcd.Worker):
    def on_published(self, request, reply):
        super().on_published(request, {"type": "kv/txn_ok"} if etcd.failed(reply) else reply)


etcd.main(Wrong)
