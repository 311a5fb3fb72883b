# test: config-partition  a range has a limit, and "more" is ignored
# next: The cache has 128 settings
# rule: 10
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/etcd/python"))
import etcd


class Wrong(etcd.Worker):
    def load_config(self):
        self.call("kv/range", {**etcd.prefix(etcd.CONFIG), "limit": 128}, self.on_loaded)


etcd.main(Wrong)
