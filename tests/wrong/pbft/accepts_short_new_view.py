# test: storm  a new_view needs only 2f view_change messages
# next: require 2f + 1 entries
# rule: 24
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/pbft/python"))
from pbft import Replica, main


class Wrong(Replica):
    def is_justified(self, body):
        self.quorum -= 1
        is_justified = super().is_justified(body)
        self.quorum += 1
        return is_justified


main(Wrong)
