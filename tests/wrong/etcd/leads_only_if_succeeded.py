# test: storm  a node takes its token only from a campaign that succeeded
# next: never got the reply
# rule: 17
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/etcd/python"))
import etcd


class Wrong(etcd.Worker):
    def on_campaigned(self, reply):
        if reply.get("succeeded"):
            super().on_campaigned(reply)


etcd.main(Wrong)
