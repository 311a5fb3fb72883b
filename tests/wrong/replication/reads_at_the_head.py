# test: chain-reads  the head answers reads from its own log
# next: Only the tail knows
# rule: 23
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/replication/python"))
from replication import Chain, main


class Wrong(Chain):
    def forward_read(self, msg):
        if self.predecessors:
            return super().forward_read(msg)
        self.node.reply(msg, self.read_reply(msg, len(self.log)))


main(chain=Wrong)
