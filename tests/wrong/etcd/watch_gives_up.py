# test: config-partition  the watch is retried only ten times
# next: ever stop retrying
# rule: 12
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/etcd/python"))
import etcd


class Wrong(etcd.Worker):
    failures = 0

    def on_events(self, reply):
        self.failures = self.failures + 1 if etcd.failed(reply) else 0
        if self.failures <= 10:
            super().on_events(reply)


etcd.main(Wrong)
