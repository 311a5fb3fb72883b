# test: storm  the precommits kept for catching up are those of its current round
# next: from the round that decided it
# rule: 26
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/tendermint/python"))
from tendermint import Validator, main


class Wrong(Validator):
    def decide(self):
        height, round = self.height, self.round
        if not super().decide():
            return False
        self.log[height] = {key: m for key, m in self.log[height].items() if m["round"] >= round}
        return True


main(Wrong)
