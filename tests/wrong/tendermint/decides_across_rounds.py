# test: vote-quorum  it adds up precommits from different rounds
# next: in one round
# rule: 5
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/tendermint/python"))
from tendermint import PRECOMMIT, Validator, main


class Wrong(Validator):
    def count(self, kind, round, value=None):
        return super().count(kind, None if kind == PRECOMMIT else round, value)


main(Wrong)
