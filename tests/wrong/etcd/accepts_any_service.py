# test: discover-garbage  any value is formatted into the prefix
# next: discover handler check each field
# rule: 2
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/etcd/python"))
import etcd  # noqa: E402


class Wrong(etcd.Worker):
    def on_discover(self, msg):
        msg["body"]["service"] = str(msg["body"].get("service"))
        super().on_discover(msg)


etcd.main(Wrong)
