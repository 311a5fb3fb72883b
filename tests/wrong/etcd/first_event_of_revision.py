# test: config-watch  an event is skipped if its revision has been seen
# next: every event of a revision
# rule: 10, 12
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/etcd/python"))
import etcd


class Wrong(etcd.Worker):
    def apply(self, event):
        if int(event["kv"]["mod_revision"]) > self.revision:
            super().apply(event)


etcd.main(Wrong)
