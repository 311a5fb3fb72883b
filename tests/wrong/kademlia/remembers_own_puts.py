# test: store-get  a node that has put a key does not put it again
# next: has put the key before
# rule: 15, 16
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/kademlia/python"))
from kademlia import Kademlia, main


class Wrong(Kademlia):
    published = set()

    def on_put(self, msg):
        if msg["body"]["key"] in self.published:
            self.node.reply(msg, {"type": "put_ok"})
        else:
            self.published.add(msg["body"]["key"])
            super().on_put(msg)


main(Wrong)
