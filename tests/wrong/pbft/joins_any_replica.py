# test: storm  one replica's view_change is enough to join
# next: join only f + 1 of them
# rule: 21
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/pbft/python"))
from pbft import Replica, main


class Wrong(Replica):
    def follow(self):
        wanted = [body["view"] for body in self.changes.values() if body["view"] > self.view]
        if wanted:
            self.change_view(min(wanted))


main(Wrong)
