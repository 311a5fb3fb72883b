# test: storm  a replica joins the highest of f + 1 requested views
# next: choose the lowest
# rule: 21
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/pbft/python"))
from pbft import Replica, main


class Wrong(Replica):
    def follow(self):
        wanted = [body["view"] for body in self.changes.values() if body["view"] > self.view]
        if len(wanted) > self.faulty:
            self.change_view(max(wanted))


main(Wrong)
