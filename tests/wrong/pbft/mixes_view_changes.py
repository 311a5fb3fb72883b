# test: storm  a new_view also has view_change messages for earlier views
# next: only verified view_change messages for its own view
# rule: 24
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/pbft/python"))
from pbft import NOTHING, Replica, main


class Wrong(Replica):
    def begin_view(self):
        asked = sum(body["view"] == self.view for body in self.changes.values())
        if not self.active and self.primary(self.view) == self.me and asked >= self.quorum:
            self.say("new_view", self.view, 0, NOTHING, changes=dict(self.changes))


main(Wrong)
