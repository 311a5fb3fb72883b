# test: config-watch  an event without a value is taken for a deletion
# next: without "value"
# rule: 10, 12
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/etcd/python"))
import etcd


class Wrong(etcd.Worker):
    def apply(self, event):
        super().apply(event if "value" in event["kv"] else dict(event, type="DELETE"))


etcd.main(Wrong)
