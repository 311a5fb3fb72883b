# test: lock-release  any polka releases its lock
# next: compare valid_round with its locked round
# rule: 21
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/tendermint/python"))
from tendermint import Validator, main


class Wrong(Validator):
    def lock_allows(self, value, valid_round):
        return valid_round >= 0 or super().lock_allows(value, valid_round)


main(Wrong)
