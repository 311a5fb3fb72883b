"""Everybody has its turn: after every 20 requests all ask for the next primary, although nothing is wrong with this one.
More frequent turns would exceed the message budget of phases-cost."""
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/pbft/python"))
from pbft import Replica, main


class Turns(Replica):
    def forget(self, stable):
        is_new = stable["number"] // 20 > self.stable["number"] // 20
        super().forget(stable)
        if is_new and self.active:
            self.node.timer("next turn", 0, self.next_turn)

    def next_turn(self):
        if self.active:
            self.change_view(self.view + 1)


main(Turns)
