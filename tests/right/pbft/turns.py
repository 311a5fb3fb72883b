"""Everybody has its turn: after each checkpoint all ask for the next primary, although nothing is wrong with this one.
The first 30 requests of a single client are spared, because a view change can exceed the budget of phases-cost."""
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/pbft/python"))
from pbft import Replica, main


class Turns(Replica):
    def forget(self, stable):
        is_new = stable["number"] > self.stable["number"]
        super().forget(stable)
        is_spared = stable["number"] <= 30 and len({msg["src"] for msg in self.requests.values()}) < 2
        if is_new and self.active and not is_spared:
            self.node.timer("next turn", 0, self.next_turn)

    def next_turn(self):
        if self.active:
            self.change_view(self.view + 1)


main(Turns)
