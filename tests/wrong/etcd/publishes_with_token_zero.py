# test: election-fence  publish relies on the comparison alone, even with a follower's token of 0
# next: A token of 0 matches a missing key
# rule: 20
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/etcd/python"))
import etcd


class Wrong(etcd.Worker):
    def on_publish(self, msg):
        self.leads = lambda: True
        super().on_publish(msg)
        del self.leads


etcd.main(Wrong)
