# test: config-watch  each watch starts at the present revision
# next: start at the revision after
# rule: 12, 10
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/etcd/python"))
import etcd


class Wrong(etcd.Worker):
    def watch_config(self):
        self.call("watch", {"create_request": etcd.prefix(etcd.CONFIG)}, self.on_events)


etcd.main(Wrong)
