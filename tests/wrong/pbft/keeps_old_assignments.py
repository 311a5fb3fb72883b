# test: storm  the assignments of a new_view stay in force in later views
# next: discard the assignments
# rule: 26, 27
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/pbft/python"))
from pbft import Replica, main


class Wrong(Replica):
    def carry_over(self, changes):
        earlier = self.carried
        super().carry_over(changes)
        self.carried = {**earlier, **self.carried}


main(Wrong)
