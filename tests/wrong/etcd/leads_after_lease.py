# test: election-partition  the node leads until etcd tells it that its lease has expired
# next: by its own clock
# rule: 16
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/etcd/python"))
import etcd


class Wrong(etcd.Worker):
    def leads(self):
        return self.token != 0


etcd.main(Wrong)
