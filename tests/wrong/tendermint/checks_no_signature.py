# test: vote-forged  it believes `by`
# next: verify each signature
# rule: 6
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/tendermint/python"))
from tendermint import Validator, main


class Wrong(Validator):
    def is_authentic(self, body):
        return super().is_authentic({**body, "sig": self.signature(body)})


main(Wrong)
