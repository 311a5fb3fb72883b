# test: election-fence  a publish gets error 22 if etcd replies with an error
# next: or is an error
# rule: 22
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/etcd/python"))
import etcd


class Wrong(etcd.Worker):
    def on_published(self, request, reply):
        super().on_published(request, {"type": "kv/txn_ok"} if reply.get("code") else reply)


etcd.main(Wrong)
