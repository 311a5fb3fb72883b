# test: storm  the signature of a view_change is not verified
# next: verify the signature of a view_change
# rule: 4
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/pbft/python"))
from pbft import Replica, main


class Wrong(Replica):
    def is_signed(self, name, body):
        return body.get("type") == "view_change" or super().is_signed(name, body)


main(Wrong)
