# test: lock-release  it keeps its lock despite a later polka
# next: at least its locked round
# rule: 21
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/tendermint/python"))
from tendermint import Validator, main


class Wrong(Validator):
    def lock_allows(self, value, valid_round):
        return self.locked_round < 0 or self.locked_value == value


main(Wrong)
