# test: store-get  error 20 is cached
# next: remember that a key was missing
# rule: 18
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/kademlia/python"))
from kademlia import Kademlia, main


class Wrong(Kademlia):
    missing = set()

    def reply_value(self, msg, value):
        if value is None:
            self.missing.add(msg["body"]["key"])
        super().reply_value(msg, value)

    def on_get(self, msg):
        if msg["body"]["key"] in self.missing - self.values.keys():
            self.reply_value(msg, None)
        else:
            super().on_get(msg)


main(Wrong)
