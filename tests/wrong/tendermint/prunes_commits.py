# test: storm  only the last 100 decisions are kept for catching up
# next: oldest decisions
# rule: 26
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/tendermint/python"))
from tendermint import Validator, main


class Wrong(Validator):
    def reset_height(self):
        super().reset_height()
        if self.height > 101:
            self.log[self.height - 101] = {}


main(Wrong)
