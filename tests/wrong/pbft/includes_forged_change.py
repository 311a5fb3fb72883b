# test: storm  a new primary does not verify the view_change messages that it collects
# next: only verified view_change messages
# rule: 24, 25
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/pbft/python"))
from pbft import Replica, main


class Wrong(Replica):
    def view_change(self, name, body):
        if body["view"] >= self.view and not self.is_true(body):
            self.changes[name] = body
        super().view_change(name, body)


main(Wrong)
