# test: discover-list  concurrent discovers share one prefix
# next: its own prefix
# rule: 1
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/etcd/python"))
import etcd


class Wrong(etcd.Worker):
    def on_discover(self, msg):
        self.path = f"/services/{msg['body']['service']}/"

        def listed(reply):
            names = [etcd.decode(kv, "key")[len(self.path):] for kv in reply.get("kvs", [])]
            self.node.reply(msg, {"type": "discover_ok", "instances": names})
        self.call("kv/range", etcd.prefix(self.path), listed)


etcd.main(Wrong)
