# test: detect-return  a node sends heartbeats only until it is first deposed
# next: sends no heartbeats in between
# rule: 4, 10
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/election/python"))
from election import Bully, main


class Wrong(Bully):
    deposed = False

    def send_heartbeats(self):
        self.deposed |= self.leader != self.node.node_id
        if not self.deposed:
            super().send_heartbeats()


main(bully=Wrong)
