# test: lock-keep  a locked validator needs a valid_round even for its locked value
# next: accept a proposal for its locked value
# rule: 21
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/tendermint/python"))
from tendermint import Validator, main


class Wrong(Validator):
    def lock_allows(self, value, valid_round):
        return self.locked_round <= valid_round


main(Wrong)
