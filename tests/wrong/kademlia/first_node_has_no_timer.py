# test: storm  a join without a via starts no timer
# next: republish each of its keys
# rule: 21
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/kademlia/python"))
from kademlia import Kademlia, main


class Wrong(Kademlia):
    def on_join(self, msg):
        super().on_join(msg)
        if "via" not in msg["body"]:
            self.node.cancel_timer("period")


main(Wrong)
