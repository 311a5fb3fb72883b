# test: election-fence  a node does not write the value that it published last
# next: takes for a repetition
# rule: 19
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/etcd/python"))
import etcd


class Wrong(etcd.Worker):
    last = ()

    def on_publish(self, msg):
        if self.leads() and msg["body"].get("value") == self.last:
            self.node.reply(msg, {"type": "publish_ok"})
        else:
            super().on_publish(msg)

    def on_published(self, request, reply):
        if reply.get("succeeded"):
            self.last = request["body"]["value"]
        super().on_published(request, reply)


etcd.main(Wrong)
