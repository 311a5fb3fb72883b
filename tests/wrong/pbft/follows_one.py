# test: traitor-backup  it wants a later view as soon as one node does
# next: until f + 1 replicas request a later view
# rule: 21
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/pbft/python"))
from pbft import Replica, main


class Wrong(Replica):
    def follow(self):
        wanted = max(body["view"] for body in self.changes.values())
        if wanted > self.view:
            self.change_view(wanted)


main(Wrong)
