# test: vote-forged  it accepts a proposal from any validator
# next: the proposal's author
# rule: 1
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/tendermint/python"))
from tendermint import Validator, main


class Wrong(Validator):
    def is_authentic(self, body):
        return body.get("sig") == self.signature(body)


main(Wrong)
