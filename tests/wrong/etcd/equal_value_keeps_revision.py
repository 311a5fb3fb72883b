# test: config-watch  a put of an unchanged value does not advance the revision
# next: advance the revision
# rule: 14
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/etcd/python"))
from etcd import Worker, main


class Wrong(Worker):
    def apply(self, event):
        values, revision = dict(self.values), self.revision
        super().apply(event)
        if self.values == values:
            self.revision = revision


main(Wrong)
