# test: vote-forged  a signature is compared only up to its own length
# next: all 32 digits
# rule: 6
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/tendermint/python"))
from tendermint import Validator, main


class Wrong(Validator):
    def is_authentic(self, body):
        sig = self.signature(body)
        return (isinstance(body.get("sig"), str) and sig.startswith(body["sig"])
                and super().is_authentic({**body, "sig": sig}))


main(Wrong)
