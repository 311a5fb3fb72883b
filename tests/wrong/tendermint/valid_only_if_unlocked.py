# test: storm  a locked validator ignores a polka that comes after its precommit for nil
# next: holds a lock and has precommitted nil
# rule: 22
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/tendermint/python"))
from tendermint import PRECOMMIT, Validator, main


class Wrong(Validator):
    def precommit_on_polka(self):
        return (self.step != PRECOMMIT or self.locked_round < 0) and super().precommit_on_polka()


main(Wrong)
