# test: config-compact  a reload is merged into the old cache
# next: Are deletions applied
# rule: 10, 12
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/etcd/python"))
import etcd


class Wrong(etcd.Worker):
    def clear_config(self):
        pass


etcd.main(Wrong)
