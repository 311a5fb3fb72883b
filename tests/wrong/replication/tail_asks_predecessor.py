# test: chain-path  the tail serves a read only after a round trip to its predecessor
# next: the tail serve reads from its own log
# rule: 25
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/replication/python"))
from replication import Chain, main


class Wrong(Chain):
    def on_read(self, msg):
        if self.successors:
            super().on_read(msg)
        else:
            self.node.rpc(self.predecessors[-1], {"type": "ping"}, lambda reply: self.on_pong(msg, reply), 100)

    def on_pong(self, msg, reply):
        (self.on_read if reply["body"]["code"] == 0 else super().on_read)(msg)


main(chain=Wrong)
