# test: lock-keep  it believes the proposer's valid_round
# next: hold 2f + 1 prevotes
# rule: 20
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/tendermint/python"))
from tendermint import Validator, main


class Wrong(Validator):
    def is_justified(self, value, valid_round):
        return valid_round < self.round


main(Wrong)
