# test: election-fence  a transaction whose comparison failed counts as a write
# next: check "succeeded"
# rule: 19, 21
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/etcd/python"))
import etcd


class Wrong(etcd.Worker):
    def on_published(self, request, reply):
        super().on_published(request, dict(reply, succeeded=True))


etcd.main(Wrong)
