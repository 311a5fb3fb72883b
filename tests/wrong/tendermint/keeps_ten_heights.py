# test: vote-quorum  messages more than ten heights ahead are dropped
# next: every later height
# rule: 1
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/tendermint/python"))
from tendermint import Validator, main


class Wrong(Validator):
    def record(self, body):
        if self.is_well_formed(body) and body["height"] <= self.height + 10:
            super().record(body)


main(Wrong)
