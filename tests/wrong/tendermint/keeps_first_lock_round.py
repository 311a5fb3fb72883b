# test: lock-release  precommitting the locked value again leaves locked_round unchanged
# next: also if that value is locked already
# rule: 19, 21
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/tendermint/python"))
from tendermint import Validator, main


class Wrong(Validator):
    def precommit_on_polka(self):
        value, round = self.locked_value, self.locked_round
        changed = super().precommit_on_polka()
        if self.locked_value == value:
            self.locked_round = round
        return changed


main(Wrong)
