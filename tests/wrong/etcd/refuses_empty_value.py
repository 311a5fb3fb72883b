# test: election-fence  an empty value counts as a missing one
# next: even if it is empty
# rule: 19
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/etcd/python"))
import etcd


class Wrong(etcd.Worker):
    def on_publish(self, msg):
        super().on_publish(msg if msg["body"].get("value") else dict(msg, body=dict(msg["body"], value=None)))


etcd.main(Wrong)
