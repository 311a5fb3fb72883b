# test: lock-propose  it always proposes its oldest request
# next: record valid_value
# rule: 22
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/tendermint/python"))
from tendermint import Validator, main


class Wrong(Validator):
    def propose(self):
        self.valid_round = -1
        super().propose()


main(Wrong)
