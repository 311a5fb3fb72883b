# test: store-get  a put is acknowledged immediately if this node has put the key in the last 5 s
# next: second put
# rule: 15, 16
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/kademlia/python"))
import kademlia


class Wrong(kademlia.Kademlia):
    put_at = {}

    def on_put(self, msg):
        key = str(msg["body"].get("key"))
        if key in self.put_at and self.node.now() - self.put_at[key] < 5000:
            self.node.reply(msg, {"type": "put_ok"})
            return
        self.put_at[key] = self.node.now()
        super().on_put(msg)


kademlia.main(Wrong)
