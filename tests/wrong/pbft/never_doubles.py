# test: storm  the timeout of a view change stays at one second
# next: double the timeout
# rule: 29
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/pbft/python"))
from pbft import Replica, main


class Wrong(Replica):
    def change_view(self, view):
        self.patience = 500
        super().change_view(view)


main(Wrong)
