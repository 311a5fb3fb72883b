# test: election-partition  the first lease is counted from the reply to the grant
# next: or the grant
# rule: 16
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/etcd/python"))
import etcd


class Wrong(etcd.Worker):
    counted = None

    def renewed(self, sent):
        is_new, self.counted = self.lease != self.counted, self.lease
        super().renewed(self.node.now() if is_new else sent)


etcd.main(Wrong)
