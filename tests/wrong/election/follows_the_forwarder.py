# test: ring-cost  a node follows the sender of coordinator until a heartbeat corrects it
# next: did this candidate's token pass
# rule: 2
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/election/python"))
from election import Ring, main


class Wrong(Ring):
    def on_coordinator(self, msg):
        super().on_coordinator(msg)
        if self.leader != self.node.node_id:
            self.leader = msg["src"]
            self.node.timer("correct", 1, lambda: self.follow(msg["body"]["id"]))


main(ring=Wrong)
