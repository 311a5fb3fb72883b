# test: store-get  a holder acknowledges a put without a lookup
# next: second put
# rule: 15, 16
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/kademlia/python"))
from kademlia import Kademlia, main


class Wrong(Kademlia):
    def on_put(self, msg):
        if msg["body"]["key"] in self.values:
            self.node.reply(msg, {"type": "put_ok"})
        else:
            super().on_put(msg)


main(Wrong)
