# test: storm  the valid value changes only with the lock
# next: even after it has precommitted nil
# rule: 22
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/tendermint/python"))
from tendermint import PREVOTE, Validator, main


class Wrong(Validator):
    def precommit_on_polka(self):
        return self.step == PREVOTE and super().precommit_on_polka()


main(Wrong)
